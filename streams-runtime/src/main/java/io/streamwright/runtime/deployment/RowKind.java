package io.streamwright.runtime.deployment;

import static java.util.Objects.requireNonNull;

import io.streamwright.log.LogRecord;
import io.streamwright.state.OperatorRows;
import io.streamwright.state.StoreSpec;
import io.streamwright.store.window.Emitted;
import io.streamwright.store.window.KeyForm;
import io.streamwright.topology.WindowSuffix;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells the record key that a changelog record belongs to. The names of the constants are stored. Earlier releases did not
 * record a store's kind, which then follows from its name and rows.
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

    private static final Pattern OF_UNMATCHED =
            Pattern.compile("(KSTREAM-OUTERSHARED-\\d{10}|.+-(left|outer)-shared-join)-store");
    private static final Pattern OF_SUBSCRIPTIONS =
            Pattern.compile("KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-\\d{10}|.+-subscription-store");

    /** The length of a type and a time, with which the keys of buffers and indexes begin. */
    private static final int TIME_PREFIX = 1 + Long.BYTES;

    /** Where a pending call has its key: behind its type, sequence, ordinal and timestamp. */
    private static final int CALL_KEY_AT = 21;

    /**
     * Returns the kind of a store.
     *
     * @param firstRows some of its rows, without tombstones; they decide if the kind is not recorded
     */
    public static RowKind of(String name, StoreRecord store, List<LogRecord> firstRows) {
        if (store.partitioning().isPresent()) {
            return store.partitioning().get().kind();
        }
        RowKind kind = ofShape(store.shape());
        return kind == TABLE ? ofKeyValues(name, store.serdes(), firstRows) : kind;
    }

    private static RowKind ofShape(String shape) {
        return switch (shape) {
            case DeclaredStore.KEY_VALUE_STORE -> TABLE;
            case DeclaredStore.VERSIONED_STORE -> VERSIONS;
            case DeclaredStore.SUPPRESSION_BUFFER -> SUPPRESSED;
            case DeclaredStore.JOIN_BUFFER -> JOIN_BUFFER;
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
        return ofShape(DeclaredStore.shapeOf(spec, Optional.empty()));
    }

    private static RowKind ofKeyValues(String name, RecordedSerdes serdes, List<LogRecord> rows) {
        // The library's own stores have these key serdes.
        boolean mayHaveBytes = serdes.accepted().isEmpty() || serdes.keyType().equals("Bytes");
        boolean mayHaveNumbers = serdes.accepted().isEmpty()
                || (serdes.keyType().equals("Integer") && serdes.valueType().equals("ByteArray"));
        if (mayHaveBytes && OF_UNMATCHED.matcher(name).matches()) {
            return UNMATCHED;
        }
        if (mayHaveBytes && OF_SUBSCRIPTIONS.matcher(name).matches()) {
            return SUBSCRIPTIONS;
        }
        if (mayHaveNumbers && name.endsWith("-pending") && areAll(rows, PendingWork.CALLS)) {
            return CALLS;
        }
        return mayHaveBytes && !rows.isEmpty() && areAll(rows, PendingWork.TIMERS) ? TIMERS : TABLE;
    }

    private static boolean areAll(List<LogRecord> rows, PendingWork kind) {
        return rows.stream().allMatch(row -> kind.canHave(requireNonNull(row.key()), requireNonNull(row.value())));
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
