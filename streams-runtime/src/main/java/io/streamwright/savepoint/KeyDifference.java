package io.streamwright.savepoint;

import com.google.common.primitives.Longs;
import io.streamwright.change.correct.StaleKey;
import io.streamwright.log.LogRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Finds the keys whose rows differ between a store and its savepoint, in bounded memory. Confined to one thread. */
final class KeyDifference {
    private static final List<Side> SIDES = List.of(Side.values());

    private final DraftDirectory scratch;

    private final boolean keepsValues;

    /** Each record has its side as the offset. Its value is the hash of the row's, followed by a former value that is kept. */
    private final RecordFile.Writer rows;

    /** With {@code keepsValues}, the notes have the former values. */
    KeyDifference(DraftDirectory scratch, boolean keepsValues) {
        this.keepsValues = keepsValues;
        this.scratch = scratch;
        this.rows = scratch.newFile();
    }

    enum Side {
        /** The outputs have had this row. */
        FORMER,
        SAVED,
        /** The key counts as different, whatever its rows. */
        CHANGED,
        /** It counts as different, and may have had a former row that is not added. */
        DOUBTFUL,
        /** It counts as different, and this row may have replaced the former one. */
        POSSIBLY_FORMER
    }

    /** Adds a changelog record. Of each key and side, the last one counts. */
    void add(Side side, LogRecord row) {
        if (row.key() != null) {
            byte[] hash = Longs.toByteArray(StaleKey.hashOf(row.value()));
            byte[] kept = keepsValues && side == Side.FORMER ? row.value() : null;
            rows.add(new LogRecord(
                    SIDES.indexOf(side),
                    row.timestamp(),
                    row.key(),
                    kept == null
                            ? hash
                            : ByteBuffer.allocate(hash.length + kept.length)
                                    .put(hash)
                                    .put(kept)
                                    .array(),
                    row.headers()));
        }
    }

    /** Returns the notes of the keys that differ. */
    RecordFile finish() {
        RecordFile all = rows.finish();
        RecordFile.Writer notes = scratch.newFile();
        List<RecordFile> buckets = Compaction.spread(all, all.sizeBytes(), scratch, row -> row);
        scratch.delete(all);
        for (RecordFile bucket : buckets) {
            Map<Bytes, Sides> keys = new LinkedHashMap<>();
            bucket.forEach(
                    scratch.path(),
                    row -> keys.computeIfAbsent(Bytes.wrap(row.key()), _ -> new Sides())
                            .add(row));
            keys.forEach((key, sides) -> sides.ifDifferent(key).ifPresent(stale -> notes.add(stale.toNote())));
            scratch.delete(bucket);
        }
        return notes.finish();
    }

    /** The rows of one key. */
    private final class Sides {
        private OptionalLong former = OptionalLong.empty();
        private byte @Nullable [] formerValue;
        private long saved = StaleKey.hashOf(null);
        private boolean isChanged;
        private boolean isDoubtful;
        private long timestamp;
        private Header[] headers = LogRecord.NO_HEADERS;

        void add(LogRecord row) {
            byte[] bytes = Objects.requireNonNull(row.value());
            long value = Longs.fromByteArray(bytes);
            timestamp = Math.max(timestamp, row.timestamp());
            if (formerValue == null) { // a deserializer may need the headers of that value
                headers = row.headers();
            }
            switch (SIDES.get((int) row.offset())) {
                case FORMER -> {
                    former = OptionalLong.of(value);
                    headers = row.headers();
                    formerValue = keepsValues && value != StaleKey.hashOf(null)
                            ? Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)
                            : null;
                }
                case SAVED -> saved = value;
                case CHANGED -> isChanged = true;
                case DOUBTFUL -> isDoubtful = true;
                case POSSIBLY_FORMER -> {
                    isDoubtful = true;
                    former = OptionalLong.empty();
                    formerValue = null;
                }
            }
        }

        Optional<StaleKey> ifDifferent(Bytes key) {
            long value = former.orElse(StaleKey.hashOf(null));
            return isChanged || isDoubtful || value != saved
                    ? Optional.of(StaleKey.noted(
                            0,
                            key.get(),
                            headers,
                            timestamp,
                            isDoubtful ? former : OptionalLong.of(value),
                            formerValue))
                    : Optional.empty();
        }
    }
}
