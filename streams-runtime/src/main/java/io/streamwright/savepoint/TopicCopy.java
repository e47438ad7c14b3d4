package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.ImmutableLongArray;
import io.streamwright.change.command.Inventory;
import io.streamwright.control.GroupReading;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Copies internal topics to the files of a draft, in passes that each continue the last.
 *
 * <p>Compaction between two passes loses nothing, since it removes a record only for a later one. The exception is a tombstone that
 * expires before it is read. So a partition whose copy has fallen behind by {@code delete.retention.ms} must be {@linkplain #verify
 * verified}.
 *
 * <p>Confined to one thread.
 */
final class TopicCopy implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final long MAX_STALL_MS = 60_000;
    private static final long REPORT_INTERVAL_MS = 5_000;

    private final LogAdmin topics;
    private final LogReader reader;
    private final DraftDirectory draft;
    private final Clock clock;
    private final Consumer<String> progress;
    private final Map<TopicPartition, Partition> partitions = new HashMap<>();

    TopicCopy(EngineLog log, DraftDirectory draft, Clock clock, Consumer<String> progress) {
        this.topics = log.topics();
        this.reader = log.openReader(ReaderOptions.DEFAULT.with(ReaderOptions.Purpose.RESTORE), /* isBounded= */ true);
        this.draft = draft;
        this.clock = clock;
        this.progress = progress;
    }

    /** Chooses the partitions, and keeps what it has of them. */
    void assign(Set<TopicPartition> wanted) {
        for (TopicPartition unwanted : Set.copyOf(Sets.difference(partitions.keySet(), wanted))) {
            draft.delete(requireNonNull(partitions.remove(unwanted)).file.finish());
        }
        reader.assign(wanted);
        topics.startOffsets(Set.copyOf(Sets.difference(wanted, partitions.keySet())))
                .forEach((partition, start) -> {
                    partitions.put(partition, new Partition(draft.newFile(), clock.monotonicMs()));
                    reader.seek(partition, start);
                });
    }

    /**
     * Copies at least up to the ends of a reading, and skips what the application has consumed.
     *
     * @param readAtMs a time before the reading was taken
     */
    void catchUp(GroupReading reading, long readAtMs) {
        Set<TopicPartition> all = Set.copyOf(partitions.keySet());
        Set<TopicPartition> whole = Set.copyOf(Sets.filter(
                all,
                partition -> requireNonNull(partitions.get(partition)).skippedBelow <= reading.offsetOf(partition)));
        if (!whole.equals(all)) { // a sink goes back if its database has lost commits
            assign(whole);
            assign(all);
        }
        partitions.forEach((partition, copy) -> {
            if (reader.position(partition) < reading.offsetOf(partition)) {
                copy.skippedBelow = reading.offsetOf(partition);
                reader.seek(partition, copy.skippedBelow);
            }
        });
        readUpTo(reading, Long.MAX_VALUE, (_, _) -> {});
        for (Partition copy : partitions.values()) {
            copy.maxDelayMs = Math.max(copy.maxDelayMs, clock.monotonicMs() - copy.completeAtMs);
            copy.completeAtMs = readAtMs;
        }
    }

    /**
     * Returns the partitions that may have missed a tombstone.
     *
     * @param retentionsMs how long each topic keeps its tombstones, unless it keeps them for this reader
     */
    Set<TopicPartition> doubtful(Map<String, Long> retentionsMs) {
        return Set.copyOf(Maps.filterEntries(
                        partitions,
                        copy -> copy.getValue().maxDelayMs
                                >= retentionsMs.getOrDefault(copy.getKey().topic(), Long.MAX_VALUE))
                .keySet());
    }

    /** Reads partitions again, to learn which records compaction has removed. That holds if nothing was written since the last pass. */
    void verify(Set<TopicPartition> doubtful, GroupReading reading, long deadlineMs) {
        Map<TopicPartition, ImmutableLongArray.Builder> found =
                new HashMap<>(Maps.toMap(doubtful, _ -> ImmutableLongArray.builder()));
        topics.startOffsets(found.keySet()).forEach(reader::seek);
        if (!readUpTo(
                reading,
                deadlineMs,
                (partition, offset) -> found.computeIfPresent(partition, (_, offsets) -> offsets.add(offset)))) {
            throw new SavepointException(
                    "there is no savepoint, because the copy took longer than the delete.retention.ms of "
                            + Inventory.topicsOf(found.keySet())
                            + ", and may have rows that were deleted meanwhile. Raise that topic setting");
        }
        found.forEach((partition, offsets) -> {
            long[] sorted = offsets.build().toArray();
            requireNonNull(partitions.get(partition)).isInLog = offset -> Arrays.binarySearch(sorted, offset) >= 0;
        });
    }

    private boolean readUpTo(GroupReading reading, long deadlineMs, ObjLongConsumer<TopicPartition> visitor) {
        long advancedAtMs = clock.monotonicMs();
        long reportedAtMs = advancedAtMs;
        for (long left = offsetsLeft(reading); left > 0; ) {
            poll(visitor);
            long nowMs = clock.monotonicMs();
            long before = left;
            left = offsetsLeft(reading);
            advancedAtMs = left < before ? nowMs : advancedAtMs;
            if (left > 0 && nowMs > deadlineMs) {
                return false;
            }
            if (nowMs - advancedAtMs > MAX_STALL_MS) {
                throw new TimeoutException("reading "
                        + Sets.filter(partitions.keySet(), each -> reader.position(each) < reading.endOf(each))
                        + " is stalled, so there is no savepoint. Try again when the brokers respond");
            }
            if (nowMs - reportedAtMs >= REPORT_INTERVAL_MS) {
                reportedAtMs = nowMs;
                progress.accept("copying the internal topics, with " + left + " offsets to go");
            }
        }
        return true;
    }

    private long offsetsLeft(GroupReading reading) {
        return partitions.keySet().stream()
                .mapToLong(each -> Math.max(0, reading.endOf(each) - reader.position(each)))
                .sum();
    }

    private void poll(ObjLongConsumer<TopicPartition> visitor) {
        try {
            for (FetchedRecords fetched : reader.poll(POLL)) {
                Partition copy = requireNonNull(partitions.get(fetched.partition()));
                for (LogRecord record : fetched.records()) {
                    visitor.accept(fetched.partition(), record.offset());
                    if (record.offset() >= copy.nextOffset) {
                        copy.file.add(record);
                        copy.nextOffset = record.offset() + 1;
                    }
                }
            }
        } catch (OffsetOutOfRangeException purged) {
            topics.startOffsets(purged.partitions()).forEach((partition, start) -> {
                if (start <= reader.position(partition)) { // its end was cut off
                    throw purged;
                }
                reader.seek(partition, start);
            });
        }
    }

    /** Returns the file of a partition, with the records at some offsets. It is empty unless the partition was chosen. */
    RecordFile finish(TopicPartition partition, LongPredicate isWanted) {
        RecordFile.Writer wanted = draft.newFile();
        Partition copy = partitions.remove(partition);
        if (copy != null) {
            RecordFile all = copy.file.finish();
            all.forEach(draft.path(), record -> {
                if (isWanted.test(record.offset()) && (record.value() == null || copy.isInLog.test(record.offset()))) {
                    wanted.add(record);
                }
            });
            draft.delete(all);
        }
        return wanted.finish();
    }

    @Override
    public void close() {
        reader.close();
    }

    private static final class Partition {
        private final RecordFile.Writer file;
        private long nextOffset;
        private long skippedBelow;

        /** A time at which the log had no record that is still unread, or else the start of the copy. */
        private long completeAtMs;

        private long maxDelayMs;
        private LongPredicate isInLog = _ -> true;

        Partition(RecordFile.Writer file, long startMs) {
            this.file = file;
            this.completeAtMs = startMs;
        }
    }
}
