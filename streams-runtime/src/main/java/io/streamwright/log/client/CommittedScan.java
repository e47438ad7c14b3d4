package io.streamwright.log.client;

import io.streamwright.log.LogRecord;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads the committed records of a partition. */
public final class CommittedScan {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration MAX_STALL = Duration.ofMinutes(1);

    private CommittedScan() {}

    /**
     * Passes a partition's committed records, from its start, to {@code visitor} until it returns false or {@code
     * endOffset} is reached.
     *
     * @return whether {@code endOffset} was reached
     * @throws TimeoutException if the position does not advance for a minute
     */
    public static boolean scan(EngineLog log, TopicPartition partition, long endOffset, Predicate<LogRecord> visitor) {
        return scan(log, partition, 0, endOffset, visitor);
    }

    /** Like the other {@code scan}, but skips the records before {@code fromOffset}. */
    public static boolean scan(
            EngineLog log, TopicPartition partition, long fromOffset, long endOffset, Predicate<LogRecord> visitor) {
        Set<TopicPartition> partitions = Set.of(partition);
        long startOffset = endOffset <= fromOffset
                ? fromOffset
                : Math.max(
                        fromOffset,
                        Objects.requireNonNull(
                                log.topics().startOffsets(partitions).get(partition)));
        if (startOffset >= endOffset) {
            return true;
        }
        try (LogReader reader = log.openReader(ReaderOptions.DEFAULT.with(ReaderOptions.Purpose.RESTORE))) {
            reader.assign(partitions);
            reader.seek(partition, startOffset);
            long advancedAtNanos = Clock.system().nanoTime();
            while (reader.position(partition) < endOffset) {
                for (FetchedRecords fetched : reader.poll(POLL)) {
                    if (!fetched.records().stream().allMatch(visitor)) {
                        return false;
                    }
                    advancedAtNanos = Clock.system().nanoTime();
                }
                if (Clock.system().nanoTime() - advancedAtNanos > MAX_STALL.toNanos()) {
                    throw new TimeoutException("reading " + partition + " is stalled at offset "
                            + reader.position(partition) + " of " + endOffset
                            + ": a transaction is open there, or the brokers do not respond; try again");
                }
            }
            return true;
        }
    }
}
