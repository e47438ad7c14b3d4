package io.streamwright.runtime.topics;

import io.streamwright.assign.PartitionChanges;
import io.streamwright.assign.TaskLayout;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.loop.Clock;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.InputQueue;
import io.streamwright.transaction.LogCallFailedException;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Stops a task with stores before it processes a record that new partitions have sent to it instead of its key's task.
 *
 * <p><b>Rule: when an input's keys have fitted their partition and one does not, the task looks up the partition count first.</b> A key fits
 * if the default partitioner chooses its partition. After each lookup that finds no change, twice as many keys must fit in a row, so an
 * input with another partitioner causes only a few. Its growth is left to the {@link TopicWatcher}.
 *
 * <p>Confined to the task's thread.
 */
public final class InputGrowth {
    private final TaskLayout layout;
    private final TopicPartition input;
    private final int partitions;
    private final BoundedLookup<String, Integer> counts;

    private long fitsInARow;
    private long requiredFits;

    private InputGrowth(TaskLayout layout, TopicPartition input, int partitions, EngineLog log) {
        this.layout = layout;
        this.input = input;
        this.partitions = partitions;
        this.counts = new BoundedLookup<>(
                log.blockingCalls(),
                Clock.system(),
                topic -> log.topics().partitionCounts(Set.of(topic)).getOrDefault(topic, partitions));
    }

    /** Watches the inputs of a task with stores, except for the topics whose size the application decides. */
    public static void connect(TaskAccess task, TaskLayout layout, Set<String> repartitionTopics, EngineLog log) {
        if (task.definition().subTopology().stores().isEmpty()) {
            return;
        }
        Map<String, Integer> counts = layout.inputPartitions(_ -> true);
        for (InputQueue queue : task.queues()) {
            String topic = queue.partition().topic();
            int partitions = counts.getOrDefault(topic, 1);
            // With one partition, a key that moves goes to no task.
            if (partitions > 1 && !repartitionTopics.contains(topic)) {
                var growth = new InputGrowth(layout, queue.partition(), partitions, log);
                queue.watch((raw, _) -> growth.check(raw.key()));
            }
        }
    }

    private void check(byte @Nullable [] key) {
        if (key == null) {
            return;
        }
        if (KeyPartitioner.partition(key, partitions) == input.partition()) {
            fitsInARow++;
            return;
        }
        if (fitsInARow >= requiredFits) {
            PartitionChanges.requireSameCount(layout, input.topic(), partitions, lookUpCount());
            requiredFits = Math.max(1, 2 * requiredFits);
        }
        fitsInARow = 0;
    }

    private int lookUpCount() {
        try {
            return counts.get(input.topic());
        } catch (KafkaException e) {
            throw LogCallFailedException.beforeWriting(e);
        }
    }
}
