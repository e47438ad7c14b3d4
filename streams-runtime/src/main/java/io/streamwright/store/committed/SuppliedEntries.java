package io.streamwright.store.committed;

import io.streamwright.processor.StateStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Adapts a user-supplied bytes store to the engine's keys. {@link SuppliedStorage} serializes all calls. */
public interface SuppliedEntries {

    /** Returns the initialized store. */
    StateStore store();

    /** Returns the value of a key; null if there is none. */
    byte @Nullable [] get(Bytes key);

    BytesIterator iterate(KeyRange range, boolean forward);

    void write(StoreUpdate update);

    /** Only key-value stores are asked for their size. */
    default long approximateEntries() {
        return 0;
    }

    /** Returns whether writing the same changes twice has the effect of writing them once. */
    default boolean isIdempotent() {
        return true;
    }

    /** Creates and initializes the store. */
    interface Opener {
        /**
         * Opens the user's store. If {@code empty} is true, the entries that an earlier instance persisted are
         * discarded.
         */
        SuppliedEntries open(boolean empty);
    }
}
