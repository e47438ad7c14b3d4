package io.streamwright.runtime.deployment;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The kinds of store whose rows are results still to come. They are recognized by what every release has recorded and logged
 * for them, because the topology that had the store is gone.
 */
enum PendingWork {
    CALLS("records that wait for a call"),
    TIMERS("timers or delayed records"),
    UNMATCHED("records that wait for their join window to close"),
    BUFFERED("buffered records"),
    WINDOWS("windows that are emitted only when they close");

    static final Pattern OF_UNMATCHED =
            Pattern.compile("(KSTREAM-OUTERSHARED-\\d{10}|.+-(left|outer)-shared-join)-store");

    /** The length of a timer's type and due time. */
    private static final int DUE_BYTES = 1 + Long.BYTES;

    final String description;

    PendingWork(String description) {
        this.description = description;
    }

    /** Returns the kinds that a store may be of. Its rows decide, since a timer store can have any name. */
    static List<PendingWork> candidates(String name, StoreRecord store, boolean emitsOnClose) {
        return switch (store.shape()) {
            case DeclaredStore.SUPPRESSION_BUFFER, DeclaredStore.JOIN_BUFFER -> List.of(BUFFERED);
            case DeclaredStore.KEY_VALUE_STORE ->
                OF_UNMATCHED.matcher(name).matches()
                        ? List.of(UNMATCHED)
                        : name.endsWith("-pending") ? List.of(CALLS, TIMERS) : List.of(TIMERS);
            default -> emitsOnClose ? List.of(WINDOWS) : List.of();
        };
    }

    /** Returns whether a store of this kind can have a row. {@code NumberedRows} and {@code StoredTimers} have the formats. */
    boolean canHave(byte[] key, byte[] value) {
        return switch (this) {
            case CALLS -> key.length == Integer.BYTES && startsWith(value, 0, 4);
            case TIMERS ->
                startsWith(key, 0, 0)
                        ? key.length > Integer.BYTES && value.length == DUE_BYTES && startsWith(value, 1, 2)
                        : startsWith(key, 1, 2) && (key.length == 1 || key.length >= DUE_BYTES + Integer.BYTES);
            case UNMATCHED, BUFFERED, WINDOWS -> true;
        };
    }

    /** Returns whether a row is pending work. The index of timers has rows that outlast them. */
    boolean isWork(byte[] key) {
        return this != TIMERS || startsWith(key, 0, 0);
    }

    private static boolean startsWith(byte[] bytes, int first, int last) {
        return bytes.length > 0 && bytes[0] >= first && bytes[0] <= last;
    }
}
