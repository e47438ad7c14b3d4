package io.streamwright.log.embedded.execution;

/**
 * A hook for injecting faults at each critical step of a transaction.
 *
 * <p>Called by the log's loop. It may throw, which fails the current iteration of the loop, or halt the process.
 */
public interface FaultPoints {
    /** Injects no faults. */
    FaultPoints NONE = point -> {};

    /** Called when the loop reaches a fault point. */
    void reached(FaultPoint point);

    /**
     * A point at which a test may crash the process. Protocol steps are listed first, in order. The points around a
     * storage write follow; they are reached for each step if steps are written one by one, otherwise once per loop
     * iteration. "Stored" data survives a process crash, and "durable" data also a machine crash.
     */
    enum FaultPoint {
        /** A participant was added but has no data yet. The addition is stored if steps are written one by one. */
        AFTER_LISTING,
        /** The group holds offsets that wait for the transaction's end. They are stored if steps are written one by one. */
        AFTER_OFFSETS,
        /**
         * A request, takeover or timeout is about to end a transaction. Its data is stored if steps are written one by
         * one.
         */
        BEFORE_PREPARE,
        /** The outcome is decided in memory but not stored. */
        PREPARE_DECIDED,
        /** The outcome is decided and no marker is delivered yet. Durable if steps are written one by one. */
        AFTER_PREPARE,
        /** A marker is applied in memory but not stored. Earlier ones are stored if steps are written one by one. */
        MARKER_DECIDED,
        /** Only some markers are delivered. They are durable if steps are written one by one. */
        BETWEEN_MARKERS,
        /** All markers are delivered and none is acknowledged. They are durable if steps are written one by one. */
        BEFORE_COMPLETE,
        /** Only some acknowledgements are durable. Reached only if steps are written one by one. */
        BETWEEN_ACKNOWLEDGEMENTS,
        /** The transaction is complete in memory; the last acknowledgement is not stored. */
        COMPLETE_DECIDED,
        /** The transaction is complete but the client has no response yet. Durable if steps are written one by one. */
        AFTER_COMPLETE,
        /**
         * A coordinator has started but not resent any marker. Its epoch is durable if steps are written one by one.
         */
        AFTER_START,
        /** Batches or markers are about to be written. Nothing of this write is stored. */
        BEFORE_APPEND,
        /** A synced write is about to start. None of it is stored. */
        BEFORE_SYNC,
        /** The synced write and all earlier ones are durable; readers cannot see it yet. */
        AFTER_SYNC,
        /** Batches or markers are stored, and not yet visible to anybody. They are durable if their write was synced. */
        AFTER_APPEND,
        /** The requested changes are durable and visible, but no response has been sent. */
        BEFORE_REPLY,
        /** The changes are durable and the responses have been sent. */
        AFTER_REPLY
    }
}
