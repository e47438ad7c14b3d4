package io.streamwright.task.output;

import io.streamwright.log.KeyPartitioner;
import java.util.Arrays;
import java.util.function.IntSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The current partitions of a topic that a task writes.
 *
 * <p>Confined to the task's thread.
 */
final class OutputTopic {
    private static final int RECORDS_BEFORE_NEXT_PARTITION = 256;

    private final String name;
    private final IntSupplier partitionCount;
    private TopicPartition[] partitions = {};
    private int recordsWithoutKey;

    OutputTopic(String name, IntSupplier partitionCount) {
        this.name = name;
        this.partitionCount = partitionCount;
    }

    String name() {
        return name;
    }

    int partitionCount() {
        int count = partitionCount.getAsInt();
        if (count > partitions.length) {
            partitions = new TopicPartition[count];
            Arrays.setAll(partitions, partition -> new TopicPartition(name, partition));
        }
        return count;
    }

    boolean hasPartition(int partition) {
        return partition >= 0 && partition < partitionCount();
    }

    TopicPartition partition(int partition) {
        return partitions[partition];
    }

    /** Returns the default partition for a record. */
    TopicPartition partitionOf(byte @Nullable [] key) {
        int count = partitionCount();
        return partitions[key == null ? nextWithoutKey(count) : KeyPartitioner.partition(key, count)];
    }

    /**
     * Returns the partition, out of {@code count}, for the next record without a key. Such records go to one partition
     * for a while and then to the next, so that batches fill.
     */
    private int nextWithoutKey(int count) {
        return ((recordsWithoutKey++ & Integer.MAX_VALUE) / RECORDS_BEFORE_NEXT_PARTITION) % count;
    }
}
