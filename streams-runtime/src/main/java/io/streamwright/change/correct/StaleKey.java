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
 * <p>A restore notes it as a record with the key and headers of its changelog record. The value has the timestamp (8). If the former row is known,
 * its hash (8) follows, and then, if its value is needed, a byte 1 and the value. If it is {@linkplain Former#ACCEPTED accepted}, only a byte 1 follows.
 * The name of the topic is not that of an internal one, so no savepoint has it, and no restore deletes it.
 *
 * @param offset where it was read
 * @param formerHash the {@link #hashOf hash} of the value that the store had when the outputs last followed it; empty if that is unknown
 * @param value that value, or without the hash any value that the store has had. Null if there was none, or no output needs it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StaleKey(
        long offset,
        byte[] key,
        Header[] headers,
        long timestamp,
        OptionalLong formerHash,
        byte @Nullable [] value,
        Former former) {
    private static final int VALUE_START = 2 * Long.BYTES + 1;

    /** What a key tells about the former row of its store. */
    public enum Former {
        /** The value is a row that the store has had, or null for none. */
        KNOWN,
        UNKNOWN,
        /** It is unknown, but the user has confirmed that the outputs have no other producer. */
        ACCEPTED
    }

    /** Returns the key that a restore notes. The value is null if there was none, or it is not needed. */
    public static StaleKey noted(
            long offset, byte[] key, Header[] headers, long timestamp, OptionalLong hash, byte @Nullable [] value) {
        Former former = hash.equals(OptionalLong.of(hashOf(value))) ? Former.KNOWN : Former.UNKNOWN;
        return new StaleKey(offset, key, headers, timestamp, hash, value, former);
    }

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
        formerHash.ifPresent(note::writeLong);
        if (former == Former.ACCEPTED) {
            note.writeByte(1);
        } else if (formerHash.isPresent() && value != null) {
            note.writeByte(1);
            note.write(value);
        }
        return new LogRecord(offset, timestamp, key, note.toByteArray(), headers);
    }

    public static StaleKey ofNote(LogRecord note) {
        byte[] bytes = Objects.requireNonNull(note.value());
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        StaleKey key = noted(
                note.offset(),
                Objects.requireNonNull(note.key()),
                note.headers(),
                fields.getLong(),
                fields.remaining() >= Long.BYTES ? OptionalLong.of(fields.getLong()) : OptionalLong.empty(),
                bytes.length >= VALUE_START ? Arrays.copyOfRange(bytes, VALUE_START, bytes.length) : null);
        return bytes.length == Long.BYTES + 1 ? key.accepted() : key;
    }

    /** {@code wasFollowed} says that the outputs have had this changelog record. */
    static StaleKey ofRow(LogRecord row, boolean wasFollowed, boolean keepsValue) {
        return new StaleKey(
                row.offset(),
                Objects.requireNonNull(row.key()),
                row.headers(),
                row.timestamp(),
                wasFollowed ? OptionalLong.of(hashOf(row.value())) : OptionalLong.empty(),
                keepsValue ? row.value() : null,
                keepsValue ? Former.KNOWN : Former.UNKNOWN);
    }

    /** Returns this key with the user's consent to a tombstone, if nothing is known of its former row. */
    public StaleKey accepted() {
        return formerHash.isPresent()
                ? this
                : new StaleKey(offset, key, headers, timestamp, formerHash, null, Former.ACCEPTED);
    }

    StaleKey withTimestamp(long other) {
        return new StaleKey(offset, key, headers, other, formerHash, value, former);
    }
}
