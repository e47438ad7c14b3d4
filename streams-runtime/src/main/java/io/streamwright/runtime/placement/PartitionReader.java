package io.streamwright.runtime.placement;

import io.streamwright.log.LogRecord;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads parts of partitions for one piece of background work. Its methods block. */
final class PartitionReader {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final int MAX_EMPTY_POLLS = 50;

    private final EngineLog log;
    private volatile boolean isWanted = true;

    private PartitionReader(EngineLog log) {
        this.log = log;
    }

    /** Starts work on background threads. */
    record Pool(EngineLog log, Executor background) {
        <T> Work<T> start(Function<PartitionReader, T> work) {
            var reader = new PartitionReader(log);
            return new Work<>(reader, BoundedLookup.send(background, () -> work.apply(reader)));
        }
    }

    record Work<T>(PartitionReader reader, CompletableFuture<T> result) {
        void cancel() {
            reader.isWanted = false;
        }
    }

    long endOf(TopicPartition partition) {
        return log.topics().endOffsets(List.of(partition)).getOrDefault(partition, 0L);
    }

    /**
     * Shows the records between two offsets to a visitor until that returns false, and returns the offset at which to continue.
     *
     * @throws TimeoutException if it does not get there, as behind an open transaction
     */
    long read(TopicPartition partition, long from, long end, Predicate<LogRecord> visitor) {
        List<TopicPartition> only = List.of(partition);
        long position = Math.max(from, log.topics().startOffsets(only).getOrDefault(partition, 0L));
        if (position >= end) {
            return position;
        }
        try (LogReader reader = log.openReader(ReaderOptions.DEFAULT, /* isBounded= */ true)) {
            reader.assign(only);
            reader.seek(partition, position);
            reader.resume(only);
            for (int emptyPolls = 0; position < end; ) {
                if (emptyPolls == MAX_EMPTY_POLLS || !isWanted) {
                    throw new TimeoutException(
                            "the search of " + partition + " ends at offset " + position + " of " + end);
                }
                for (FetchedRecords fetched : reader.poll(POLL_TIMEOUT)) {
                    for (LogRecord record : fetched.records()) {
                        if (record.offset() >= end || !visitor.test(record)) {
                            return record.offset();
                        }
                    }
                }
                long reached = reader.position(partition);
                emptyPolls = reached > position ? 0 : emptyPolls + 1;
                position = reached;
            }
        }
        return position;
    }
}
