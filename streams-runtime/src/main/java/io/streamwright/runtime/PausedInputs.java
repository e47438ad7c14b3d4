package io.streamwright.runtime;

import io.streamwright.log.LogReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks the partitions that are paused because their task is not ready or its buffer is full. Confined to the worker.
 */
final class PausedInputs {
    private final LogReader reader;
    private final Set<TopicPartition> paused = new HashSet<>();
    private final List<TopicPartition> toPause = new ArrayList<>();
    private final List<TopicPartition> toResume = new ArrayList<>();

    PausedInputs(LogReader reader) {
        this.reader = reader;
    }

    /** Marks a partition to be resumed if {@code wanted} is true, or else paused. Takes effect with {@link #apply}. */
    void want(TopicPartition partition, boolean wanted) {
        if (wanted && paused.remove(partition)) {
            toResume.add(partition);
        } else if (!wanted && paused.add(partition)) {
            toPause.add(partition);
        }
    }

    /** Stops tracking partitions that are no longer assigned. */
    void forget(Set<TopicPartition> partitions) {
        paused.removeAll(partitions);
        toPause.removeAll(partitions);
        toResume.removeAll(partitions);
    }

    /** Pauses and resumes, on the consumer, the partitions that {@link #want} has marked since the last call. */
    void apply() {
        if (!toPause.isEmpty()) {
            reader.pause(toPause);
            toPause.clear();
        }
        if (!toResume.isEmpty()) {
            reader.resume(toResume);
            toResume.clear();
        }
    }
}
