package io.streamwright.store.committed;

import io.streamwright.processor.StateStore;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Presents a user-supplied bytes store of any kind as a sorted map with the key format of the built-in stores. {@link
 * SuppliedStorage} makes all calls under one lock.
 */
public interface SuppliedEntries {

    /** Returns the initialized store. */
    StateStore store();

    /** Returns the value of a key; null if there is none. */
    byte @Nullable [] get(Bytes key);

    BytesIterator iterate(KeyRange range, boolean forward);

    void write(StoreUpdate update);

    /**
     * Returns the approximate number of entries. The default is 0, because only key-value stores are asked for their
     * size.
     */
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
