package io.streamwright.store.committed;

import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A batch of committed changes to write to one store, with the changelog offset that they bring it to.
 *
 * @param position the first changelog offset not in the store after this update; {@link #NO_POSITION} for a store
 *     without a changelog
 * @param dropped a key range to delete before applying the changes
 * @param checkpoint the new record of when the store was last up to date with its changelog; null keeps the saved one
 */
public record StoreUpdate(
        String store,
        long position,
        Optional<KeyRange> dropped,
        Changes changes,
        @Nullable Checkpoint checkpoint) {

    /** The position of a store without a changelog. */
    public static final long NO_POSITION = -1;

    /**
     * Creates an update that leaves the store's checkpoint, the record of when it was last up to date with its
     * changelog, unchanged.
     *
     * @param position the next changelog offset after this update
     * @param dropped a key range to delete before applying the changes
     */
    public StoreUpdate(String store, long position, Optional<KeyRange> dropped, Changes changes) {
        this(store, position, dropped, changes, null);
    }

    /**
     * Creates an update that only applies {@code changes} and sets the store's next changelog offset to {@code
     * position}, without deleting a key range.
     */
    public StoreUpdate(String store, long position, Changes changes) {
        this(store, position, Optional.empty(), changes);
    }

    public StoreUpdate with(@Nullable Checkpoint next) {
        return new StoreUpdate(store, position, dropped, changes, next);
    }

    /** An ordered sequence of changes, in which the last change of a key wins. */
    public interface Changes {
        void forEach(Receiver receiver);

        /** Returns whether {@link #forEach} may read stores or fail. */
        default boolean isComputed() {
            return true;
        }

        /** Returns whether the changes may not fit on the heap. */
        default boolean isLarge() {
            return false;
        }
    }

    /**
     * Changes with distinct keys that are read from disk.
     *
     * @param sorted the same changes with ascending keys
     * @param directory where {@link CommittedStorage#prepare} may put a file; the caller deletes it afterwards
     */
    public record Large(Changes changes, Changes sorted, Path directory) implements Changes {
        @Override
        public void forEach(Receiver receiver) {
            changes.forEach(receiver);
        }

        @Override
        public boolean isLarge() {
            return true;
        }
    }

    /**
     * Changes with distinct and ascending keys, which can go into a file as they are.
     *
     * @param bytes about their size
     */
    public record Sorted(Changes changes, long bytes) implements Changes {
        @Override
        public void forEach(Receiver receiver) {
            changes.forEach(receiver);
        }
    }

    /** Consumes changes in order. */
    public interface Receiver {
        /** Takes one change; a null value deletes the key. */
        void accept(Bytes key, byte @Nullable [] value);

        /** Like {@link #accept}, for a key that the storage is known not to have. */
        default void acceptNew(Bytes key, byte @Nullable [] value) {
            accept(key, value);
        }
    }
}
