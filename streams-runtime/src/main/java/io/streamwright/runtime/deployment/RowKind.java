package io.streamwright.runtime.deployment;

import io.streamwright.log.LogRecord;
import io.streamwright.state.OperatorRows;
import io.streamwright.state.StoreSpec;
import io.streamwright.store.window.Emitted;
import io.streamwright.store.window.KeyForm;
import io.streamwright.topology.WindowSuffix;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells the record key that a changelog record belongs to. The names of the constants are stored.
 */
public enum RowKind {
    TABLE,
    VERSIONS,
    WINDOWS,
    SESSIONS,
    SUPPRESSED,
    JOIN_BUFFER,
    UNMATCHED,
    SUBSCRIPTIONS,
    TIMERS,
    CALLS;

    /** The length of a type and a time, with which the keys of buffers and indexes begin. */
    private static final int TIME_PREFIX = 1 + Long.BYTES;

    /** Where a pending call has its key: behind its type, sequence, ordinal and timestamp. */
    private static final int CALL_KEY_AT = 21;

    static RowKind ofShape(String shape) {
        return switch (shape) {
            case StoreShapes.KEY_VALUE_STORE -> TABLE;
            case StoreShapes.VERSIONED_STORE -> VERSIONS;
            case StoreShapes.SUPPRESSION_BUFFER -> SUPPRESSED;
            case StoreShapes.JOIN_BUFFER -> JOIN_BUFFER;
            default -> shape.startsWith("session") ? SESSIONS : WINDOWS;
        };
    }

    static RowKind of(StoreSpec<?> spec) {
        if (spec.valueSerde() instanceof OperatorRows own) {
            return switch (own.kind()) {
                case TIMERS -> TIMERS;
                case CALLS -> CALLS;
                case UNMATCHED -> UNMATCHED;
                case SUBSCRIPTIONS -> SUBSCRIPTIONS;
                case IDS -> WINDOWS;
            };
        }
        return ofShape(spec.match(new StoreShapes(Optional.empty())));
    }

    /** Returns how many bytes an aggregation in such a store adds to the keys of its results. */
    public int windowBytes() {
        return this == WINDOWS ? WindowSuffix.OF_WINDOW : this == SESSIONS ? WindowSuffix.OF_SESSION : 0;
    }

    /** Returns whether keys and values are what the store's serdes wrote, rather than in a format of the library. */
    public boolean hasUserValues() {
        return this == TABLE || this == VERSIONS || this == WINDOWS || this == SESSIONS;
    }

    /** Returns the serialized key that a record belongs to; null if it has none, or holds the store's own bookkeeping. */
    public byte @Nullable [] keyOf(LogRecord row) {
        byte[] key = row.key();
        byte[] value = row.value();
        if (key == null) {
            return null;
        }
        return switch (this) {
            case TABLE, VERSIONS, SUPPRESSED -> key;
            case WINDOWS ->
                Emitted.entryIn(row, KeyForm.WINDOW) == null
                        ? Arrays.copyOf(key, key.length - Long.BYTES - Integer.BYTES)
                        : null;
            case SESSIONS ->
                Emitted.entryIn(row, KeyForm.SESSION) == null ? Arrays.copyOf(key, key.length - 2 * Long.BYTES) : null;
            case JOIN_BUFFER -> Arrays.copyOfRange(key, TIME_PREFIX, key.length - Integer.BYTES);
            case UNMATCHED -> Arrays.copyOfRange(key, TIME_PREFIX, key.length);
            case SUBSCRIPTIONS ->
                Arrays.copyOfRange(key, Integer.BYTES + ByteBuffer.wrap(key).getInt(), key.length);
            case TIMERS -> key.length == 1 ? null : withLength(key, key[0] == 0 ? 1 : TIME_PREFIX);
            case CALLS -> value == null || !isWholeCall(value) ? null : withLength(value, CALL_KEY_AT);
        };
    }

    /** Returns whether a record holds data whose key {@link #keyOf} cannot tell: a large record that waits for a call. */
    public boolean hidesKey(LogRecord row) {
        byte[] value = row.value();
        return this == CALLS && value != null && !isWholeCall(value);
    }

    private static boolean isWholeCall(byte[] value) {
        return value[0] <= 1;
    }

    private static byte @Nullable [] withLength(byte[] bytes, int at) {
        int length = ByteBuffer.wrap(bytes).getInt(at);
        return length < 0 ? null : Arrays.copyOfRange(bytes, at + Integer.BYTES, at + Integer.BYTES + length);
    }
}
