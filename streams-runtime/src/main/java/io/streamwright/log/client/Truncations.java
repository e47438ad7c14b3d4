package io.streamwright.log.client;

import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/** Tells a partition that has lost records from a former leader that has not got them. */
public final class Truncations {
    private Truncations() {}

    /**
     * Returns whether a leader has shown where its partition diverges from what was read. A consumer also reports a truncation if the leader
     * does not know the epoch of its position, as a former leader does not know its successor's.
     */
    public static boolean isProven(OffsetOutOfRangeException report, TopicPartition partition) {
        return report instanceof LogTruncationException truncation
                && truncation.divergentOffsets().containsKey(partition);
    }
}
