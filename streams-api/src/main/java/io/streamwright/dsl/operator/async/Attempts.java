package io.streamwright.dsl.operator.async;

import io.streamwright.dsl.operator.async.PendingRecords.Entry;
import io.streamwright.topology.Suspicion;
import org.jspecify.annotations.Nullable;

/** The progress of the calls for one record. Confined to the task's thread. */
final class Attempts {
    /** Replaced when the record comes again after a rewind. */
    Entry entry;

    /** Whether the task has rewound, and the record has not come again. */
    boolean isUnclaimed;

    Stage stage = Stage.READY;
    int count;

    /** When the record became ready for a call, or will after its backoff. */
    long readyNanos;

    /** The largest batch that the record may be part of. */
    int maxBatch = Integer.MAX_VALUE;

    /** The position among the finished records. */
    long finishOrder;

    /** Whether the record is committed, and a rewind has already cost it a result. */
    boolean hasLostResult;

    @Nullable
    Object result;

    @Nullable
    Throwable failure;

    /** Null until an attempt has failed because of the network. */
    @Nullable
    Suspicion suspicion;

    // These belong to CallOutages.
    long lastStart;
    long lastFailure;
    boolean hasControlPassed;

    Attempts(Entry entry, long readyNanos) {
        this.entry = entry;
        this.readyNanos = readyNanos;
    }

    enum Stage {
        /** Waits for a permit, or for its batch to fill. */
        READY,
        RUNNING,
        /** Has failed, and becomes ready at {@code readyNanos}. */
        BACKOFF,
        /** Has its result or final failure. */
        FINISHED,
        /** The result was forwarded to code that may have changed it, so it cannot be forwarded again. */
        SPENT
    }
}
