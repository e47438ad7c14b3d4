package io.streamwright.change.correct;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.log.LogRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A key of a {@link Correction}.
 *
 * <p>A restore notes it as a record with the key and headers of its changelog record. The value has the timestamp (8), the hash (8)
 * if that is known, and then, if the value is needed, a byte 1 and the value. The name of the topic is not that of an internal one, so no savepoint has it, and no restore deletes it.
 *
 * @param offset where it was read
 * @param formerHash the {@link #hashOf hash} of the value that the store had when the outputs last followed it; empty if that is unknown
 * @param value that value, or without the hash any value that the store has had. Null if there was none, or no output needs it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StaleKey(
        long offset, byte[] key, Header[] headers, long timestamp, OptionalLong formerHash, byte @Nullable [] value) {
    private static final int VALUE_START = 2 * Long.BYTES + 1;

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
        ByteArrayDataOutput note = ByteStreams.newDataOutput();
        note.writeLong(timestamp);
        if (formerHash.isPresent()) {
            note.writeLong(formerHash.getAsLong());
            if (value != null) {
                note.writeByte(1);
                note.write(value);
            }
        }
        return new LogRecord(offset, timestamp, key, note.toByteArray(), headers);
    }

    static StaleKey ofNote(LogRecord note) {
        byte[] bytes = Objects.requireNonNull(note.value());
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        return new StaleKey(
                note.offset(),
                Objects.requireNonNull(note.key()),
                note.headers(),
                fields.getLong(),
                fields.hasRemaining() ? OptionalLong.of(fields.getLong()) : OptionalLong.empty(),
                fields.hasRemaining() ? Arrays.copyOfRange(bytes, VALUE_START, bytes.length) : null);
    }

    /** {@code wasFollowed} says that the outputs have had this changelog record. */
    static StaleKey ofRow(LogRecord row, boolean wasFollowed, boolean keepsValue) {
        return new StaleKey(
                row.offset(),
                Objects.requireNonNull(row.key()),
                row.headers(),
                row.timestamp(),
                wasFollowed ? OptionalLong.of(hashOf(row.value())) : OptionalLong.empty(),
                keepsValue ? row.value() : null);
    }

    /** Returns whether {@link #value} is the former value, or there was none. */
    boolean hasFormerRow() {
        return formerHash.equals(OptionalLong.of(hashOf(value)));
    }
}
