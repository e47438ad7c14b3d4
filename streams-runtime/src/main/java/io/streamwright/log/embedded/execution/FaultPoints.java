package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.MarkerOutcome;

/**
 * A hook for injecting faults at each critical step of a transaction.
 *
 * <p>Called by the log's loop. It may throw, which fails the current iteration of the loop, or halt the process.
 */
public interface FaultPoints {
    /** Injects no faults. */
    FaultPoints NONE = _ -> {};

    /** Called when the loop reaches a fault point. */
    void reached(FaultPoint point);

    /**
     * Returns whether a response to an end marker is lost on its way to the coordinator, which then resends the marker at
     * once. A hook must therefore lose only a few responses in a row.
     */
    default boolean losesResponse(EndMarker marker, MarkerOutcome response) {
        return false;
    }

    /**
     * A point at which a test may crash the process. The stages of a transaction are listed first, in order. The points
     * around a storage write follow; they are reached for each stage with {@code WriteSteps.ONE_BY_ONE}, otherwise once
     * per event loop iteration. "Stored" data survives a process crash, and "durable" data also a machine crash.
     */
    enum FaultPoint {
        /**
         * A partition or group was added to a transaction but has none of its data yet. The addition is stored if each
         * change is written separately.
         */
        AFTER_LISTING,
        /** Consumer offsets were added to an open transaction. They are stored if each change is written separately. */
        AFTER_OFFSETS,
        /**
         * A transaction is about to be ended by its producer, a newer producer or its timeout. Its data is stored if
         * each change is written separately.
         */
        BEFORE_PREPARE,
        /** The coordinator has decided to commit or abort a transaction, but has not stored that decision. */
        PREPARE_DECIDED,
        /**
         * The coordinator has decided to commit or abort, but has sent no end marker yet. The decision is durable if
         * each change is written separately.
         */
        AFTER_PREPARE,
        /**
         * A partition or group has applied an end marker in memory but not stored it. Earlier markers are stored if
         * each change is written separately.
         */
        MARKER_DECIDED,
        /**
         * Only some partitions and groups of a transaction have its end marker. Those markers are durable if each
         * change is written separately.
         */
        BETWEEN_MARKERS,
        /**
         * All end markers of a transaction are delivered, but the coordinator has recorded no acknowledgement. The
         * markers are durable if each change is written separately.
         */
        BEFORE_COMPLETE,
        /**
         * The coordinator has durably stored only some acknowledgements of a transaction's end markers. Reached only if
         * each change is written separately.
         */
        BETWEEN_ACKNOWLEDGEMENTS,
        /**
         * The coordinator has completed the transaction in memory, but has not stored the last acknowledgement of an
         * end marker.
         */
        COMPLETE_DECIDED,
        /**
         * The transaction is complete but the client has no response yet. The completion is durable if each change is
         * written separately.
         */
        AFTER_COMPLETE,
        /**
         * The transaction coordinator has started but not resent any end marker. Its new epoch is durable if each
         * change is written separately.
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
