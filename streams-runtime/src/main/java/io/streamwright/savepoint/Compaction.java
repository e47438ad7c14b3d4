package io.streamwright.savepoint;

import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;

/**
 * Removes the replaced and deleted rows from the records of a changelog, as a broker would. The order stays, because a
 * restore derives a store's time and retention from it.
 *
 * <p>The keys are spread by hash over files that each fit into memory. That takes linear time, and one bit of heap per record.
 */
final class Compaction {
    private static final long BUCKET_BYTES = 16 << 20;

    /** The heap that a key takes beside its bytes. */
    private static final int ENTRY_BYTES = 100;

    private Compaction() {}

    /** Replaces a file of a draft. */
    static RecordFile of(RecordFile file, DraftDirectory draft) {
        if (file.records() > Integer.MAX_VALUE) {
            throw new SavepointException("a changelog partition has " + file.records()
                    + " records, which is too many. Let the log compact it first");
        }
        var kept = new BitSet();
        for (RecordFile bucket : spreadKeys(file, draft)) {
            Map<Bytes, Long> latest = new HashMap<>();
            bucket.forEach(draft.path(), entry -> latest.put(Bytes.wrap(entry.key()), entry.offset()));
            latest.values().forEach(index -> kept.set(index.intValue()));
            draft.delete(bucket);
        }
        RecordFile.Writer compacted = draft.newFile();
        var count = new AtomicInteger();
        file.forEach(draft.path(), record -> {
            // The headers of a tombstone can have the store's time.
            if (kept.get(count.getAndIncrement())
                    && record.key() != null
                    && (record.value() != null || hasOwnHeader(record))) {
                compacted.add(record);
            }
        });
        draft.delete(file);
        return compacted.finish();
    }

    private static boolean hasOwnHeader(LogRecord record) {
        return Arrays.stream(record.headers()).anyMatch(header -> header.key().startsWith("streamwright."));
    }

    /** Returns files whose records have a key, and its index as their offset. */
    private static List<RecordFile> spreadKeys(RecordFile file, DraftDirectory draft) {
        var keyBytes = new AtomicLong();
        file.forEach(draft.path(), record -> keyBytes.addAndGet(keyOf(record).length));
        var count = new AtomicLong();
        return spread(
                file,
                keyBytes.get(),
                draft,
                record -> new LogRecord(count.getAndIncrement(), 0, record.key(), null, LogRecord.NO_HEADERS));
    }

    /**
     * Divides records by their keys into files that each fit into memory, and keeps their order.
     *
     * @param keptBytes the total size of what {@code kept} returns
     */
    static List<RecordFile> spread(
            RecordFile file, long keptBytes, DraftDirectory draft, UnaryOperator<LogRecord> kept) {
        List<RecordFile.Writer> buckets = Stream.generate(draft::newFile)
                .limit(1 + (keptBytes + file.records() * ENTRY_BYTES) / BUCKET_BYTES)
                .toList();
        file.forEach(
                draft.path(),
                record -> buckets.get(Math.floorMod(
                                Hashing.farmHashFingerprint64()
                                        .hashBytes(keyOf(record))
                                        .asInt(),
                                buckets.size()))
                        .add(kept.apply(record)));
        return buckets.stream().map(RecordFile.Writer::finish).toList();
    }

    private static byte[] keyOf(LogRecord record) {
        return Objects.requireNonNullElse(record.key(), new byte[0]);
    }
}
