package io.streamwright.log.client;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads a consumer's report that a partition diverges from what was read (KIP-320).
 *
 * <p>Such a report is no proof. A former leader may lack records of an earlier epoch that its successor has committed, and it does not know the
 * successor's own epoch at all.
 */
public final class Truncations {
    private Truncations() {}

    /** Returns whether a broker has named an offset at which its partition diverges. */
    public static boolean isReported(OffsetOutOfRangeException report, TopicPartition partition) {
        return report instanceof LogTruncationException truncation
                && truncation.divergentOffsets().containsKey(partition);
    }

    /** Returns the report with the leader epochs of the reader's positions, in place of the nearest ones that the broker knows. */
    public static OffsetOutOfRangeException withEpochsOf(
            Map<TopicPartition, OffsetAndMetadata> positions, OffsetOutOfRangeException report) {
        if (!(report instanceof LogTruncationException truncation)) {
            return report;
        }
        Map<TopicPartition, OffsetAndMetadata> divergent = new HashMap<>();
        truncation
                .divergentOffsets()
                .forEach((partition, at) -> divergent.put(
                        partition,
                        new OffsetAndMetadata(
                                at.offset(),
                                positions
                                        .getOrDefault(partition, at)
                                        .leaderEpoch()
                                        .or(at::leaderEpoch),
                                "")));
        return new LogTruncationException(report.getMessage(), report.offsetOutOfRangePartitions(), divergent);
    }

    /** Returns the leader epoch of the last record that was read, if the partition is reported to diverge. */
    public static OptionalInt epochIn(OffsetOutOfRangeException report, TopicPartition partition) {
        OffsetAndMetadata at = report instanceof LogTruncationException truncation
                ? truncation.divergentOffsets().get(partition)
                : null;
        return at == null
                ? OptionalInt.empty()
                : at.leaderEpoch().stream().mapToInt(Integer::intValue).findAny();
    }
}
