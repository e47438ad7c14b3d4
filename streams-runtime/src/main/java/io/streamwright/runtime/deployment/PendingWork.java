package io.streamwright.runtime.deployment;

import java.util.List;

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

    /** The length of a timer's type and due time. */
    private static final int DUE_BYTES = 1 + Long.BYTES;

    final String description;

    PendingWork(String description) {
        this.description = description;
    }

    /** Returns the kinds that a store may be of. If its kind is not recorded, its rows decide. */
    static List<PendingWork> candidates(String name, StoreRecord store, boolean emitsOnClose) {
        return switch (RecordedKinds.of(name, store, List.of())) {
            case SUPPRESSED, JOIN_BUFFER -> List.of(BUFFERED);
            case UNMATCHED -> List.of(UNMATCHED);
            case TIMERS -> List.of(TIMERS);
            case CALLS -> List.of(CALLS, TIMERS);
            case TABLE -> store.partitioning().isEmpty() ? List.of(TIMERS) : List.of();
            case WINDOWS, SESSIONS -> emitsOnClose ? List.of(WINDOWS) : List.of();
            case VERSIONS, SUBSCRIPTIONS -> List.of();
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
