package io.streamwright.store.query;

import io.streamwright.processor.TaskId;
import io.streamwright.query.Position;
import io.streamwright.query.PositionBound;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The task and input position of a store.
 *
 * @param consumed for each input partition, the first offset that the store does not reflect yet
 */
public record StoreStatus(TaskId task, Map<TopicPartition, Long> consumed) {
    public StoreStatus {
        consumed = Map.copyOf(consumed);
    }

    /** Returns the last offsets that the store reflects, omitting partitions from which nothing was consumed. */
    public Position position() {
        Position position = Position.emptyPosition();
        consumed.forEach((input, next) -> {
            if (next > 0) {
                position.withComponent(input.topic(), input.partition(), next - 1);
            }
        });
        return position;
    }

    /** Returns whether the store has reached the bound for this task's partition. */
    boolean isUpTo(PositionBound bound) {
        Position wanted = bound.position();
        Position reached = position();
        int partition = task.partition();
        return wanted.getTopics().stream().allMatch(topic -> {
            Long least = wanted.getPartitionPositions(topic).get(partition);
            Long last = reached.getPartitionPositions(topic).get(partition);
            return least == null || (last != null && last >= least);
        });
    }
}
