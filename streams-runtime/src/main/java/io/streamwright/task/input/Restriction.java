package io.streamwright.task.input;

import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Confines a task to some of its inputs for a while. They wait for no other input, and replays and the wall clock are held meanwhile.
 *
 * @param leading those of the inputs that are read freely. The others are read only while one of these has a record
 * @param isOver asked in each turn until it returns true
 * @param node the node that the task's status names
 * @param description the rest of a sentence that starts with that node
 */
public record Restriction(
        Set<TopicPartition> inputs,
        Set<TopicPartition> leading,
        BooleanSupplier isOver,
        String node,
        String description) {
    public Restriction {
        inputs = Set.copyOf(inputs);
        leading = Set.copyOf(leading);
    }
}
