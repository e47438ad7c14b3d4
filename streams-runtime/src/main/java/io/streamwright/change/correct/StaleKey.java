package io.streamwright.change.correct;

import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A key of a {@link Correction}.
 *
 * <p>A restore notes it as a record with the key and headers of its changelog record. The value has the timestamp (8), and the hash (8)
 * if that is known. The name of the topic is not that of an internal one, so no savepoint has it, and no restore deletes it.
 *
 * @param offset where it was read
 * @param formerValue the {@link #hashOf hash} of the value that the store had when the outputs last followed it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StaleKey(long offset, byte[] key, Header[] headers, long timestamp, OptionalLong formerValue) {
    public static String topicOf(String applicationId) {
        return applicationId + "-streamwright-corrections";
    }

    /** Hashes a serialized value, or its absence. */
    public static long hashOf(byte @Nullable [] value) {
        return value == null
                ? 0
                : Hashing.farmHashFingerprint64().hashBytes(value).asLong() | 1;
    }

    public LogRecord toNote() {
        ByteBuffer value = ByteBuffer.allocate(formerValue.isPresent() ? 2 * Long.BYTES : Long.BYTES)
                .putLong(timestamp);
        formerValue.ifPresent(value::putLong);
        return new LogRecord(offset, timestamp, key, value.array(), headers);
    }

    static StaleKey ofNote(LogRecord note) {
        ByteBuffer value = ByteBuffer.wrap(Objects.requireNonNull(note.value()));
        return new StaleKey(
                note.offset(),
                Objects.requireNonNull(note.key()),
                note.headers(),
                value.getLong(),
                value.hasRemaining() ? OptionalLong.of(value.getLong()) : OptionalLong.empty());
    }

    static StaleKey ofRow(LogRecord row) {
        return new StaleKey(
                row.offset(), Objects.requireNonNull(row.key()), row.headers(), row.timestamp(), OptionalLong.empty());
    }
}
