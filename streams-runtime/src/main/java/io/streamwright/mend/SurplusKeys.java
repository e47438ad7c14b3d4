package io.streamwright.mend;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.replay.DigestTable;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.task.input.RecordBytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the keys of an output that have a value, and no record since this object was created. It never decodes a key, and the same key in two
 * partitions counts as two. Beyond some ten thousand, their hashes move to files in {@code java.io.tmpdir}.
 *
 * <p>Confined to one thread.
 */
final class SurplusKeys {
    /** Together they bound the heap, and the time for which the tasks hold. */
    private static final int MAX_BATCH_KEYS = 50_000;

    private static final long MAX_BATCH_BYTES = 2 << 20;

    private static final long SETTLED = Long.MAX_VALUE - 1;

    private final ApplicationLog application;

    /** The records below these offsets may be outdated. */
    private final Map<TopicPartition, Long> oldEnds;

    /** The offset of the last record of each surplus key, or {@link #SETTLED}. */
    private final DigestTable lastOffsets = new DigestTable();

    private final Map<TopicPartition, Long> readBelow = new HashMap<>();
    private final Map<TopicPartition, Long> listedBelow = new HashMap<>();
    private long count;

    SurplusKeys(ApplicationLog application, String output) {
        this.application = application;

        this.oldEnds = ImmutableSortedMap.copyOf(
                application.log().topics().endOffsets(application.partitionsOf(Set.of(output))),
                Comparator.comparingInt(TopicPartition::partition));
    }

    /** Reads up to the present high watermarks, and tells a listener how many offsets it has passed. */
    void catchUp(LongConsumer progress) {
        var passed = new AtomicLong();
        Map<TopicPartition, Long> ends = application.log().topics().endOffsets(oldEnds.keySet());
        oldEnds.forEach((partition, oldEnd) -> {
            long end = Objects.requireNonNull(ends.get(partition));
            long from = readBelow.getOrDefault(partition, 0L);
            CommittedScan.scan(application.log(), partition, from, end, record -> {
                if (record.offset() < end) {
                    note(partition, record, oldEnd);
                    readBelow.put(partition, record.offset() + 1);
                    progress.accept(passed.get() + record.offset() - from);
                }
                return true;
            });
            readBelow.put(partition, end);
            passed.addAndGet(end - from);
        });
    }

    private void note(TopicPartition partition, LogRecord record, long oldEnd) {
        if (record.key() == null) {
            return;
        }
        HashCode id = idOf(partition, record);
        if (record.offset() >= oldEnd || record.value() == null) {
            settle(id);
        } else {
            count += lastOffsetOf(id) == SETTLED ? 1 : 0;
            lastOffsets.put(id, record.offset());
        }
    }

    long count() {
        return count;
    }

    /** Returns the next keys, in the order of their records; none at the end. Call it after {@link #catchUp}. */
    List<Surplus> nextBatch() {
        List<Surplus> batch = new ArrayList<>();
        var bytes = new AtomicLong();
        BooleanSupplier hasRoom = () -> batch.size() < Math.min(count, MAX_BATCH_KEYS) && bytes.get() < MAX_BATCH_BYTES;
        for (Map.Entry<TopicPartition, Long> end : oldEnds.entrySet()) {
            TopicPartition partition = end.getKey();
            if (hasRoom.getAsBoolean()
                    && CommittedScan.scan(
                            application.log(),
                            partition,
                            listedBelow.getOrDefault(partition, 0L),
                            end.getValue(),
                            record -> {
                                var key = new Surplus(
                                        partition,
                                        new LogRecord(
                                                record.offset(),
                                                record.timestamp(),
                                                record.key(),
                                                null,
                                                record.headers()));
                                if (record.key() != null && isStillSurplus(key)) {
                                    batch.add(key);
                                    bytes.addAndGet(RecordBytes.payload(record.key(), null, record.headers()));
                                }
                                listedBelow.put(partition, record.offset() + 1);
                                return hasRoom.getAsBoolean();
                            })) {
                listedBelow.put(partition, end.getValue());
            }
        }
        return batch;
    }

    boolean isStillSurplus(Surplus key) {
        return lastOffsetOf(idOf(key.partition(), key.last())) == key.last().offset();
    }

    /** Notes that a key has got a tombstone. */
    void settle(Surplus key) {
        settle(idOf(key.partition(), key.last()));
    }

    private void settle(HashCode id) {
        if (lastOffsetOf(id) != SETTLED) {
            lastOffsets.put(id, SETTLED);
            count--;
        }
    }

    private long lastOffsetOf(HashCode id) {
        return lastOffsets.get(id).orElse(SETTLED);
    }

    private static HashCode idOf(TopicPartition partition, LogRecord record) {
        return Hashing.sha256()
                .newHasher()
                .putInt(partition.partition())
                .putBytes(Objects.requireNonNull(record.key()))
                .hash();
    }
}
