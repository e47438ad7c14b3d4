package io.streamwright.store.committed;

import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The changes that advance one store to its next committed position.
 *
 * @param position the first changelog offset not in the store after this update; {@link #NO_POSITION} for a store
 *     without a changelog
 * @param dropped a range to delete before applying the changes
 * @param checkpoint replaces the stored checkpoint; null keeps it
 */
public record StoreUpdate(
        String store,
        long position,
        Optional<KeyRange> dropped,
        Changes changes,
        @Nullable Checkpoint checkpoint) {

    /** The position of a store without a changelog. */
    public static final long NO_POSITION = -1;

    /** An update that keeps the checkpoint. */
    public StoreUpdate(String store, long position, Optional<KeyRange> dropped, Changes changes) {
        this(store, position, dropped, changes, null);
    }

    /** An update that drops no range. */
    public StoreUpdate(String store, long position, Changes changes) {
        this(store, position, Optional.empty(), changes);
    }

    public StoreUpdate with(@Nullable Checkpoint next) {
        return new StoreUpdate(store, position, dropped, changes, next);
    }

    /** An ordered sequence of changes, in which the last change of a key wins. */
    public interface Changes {
        void forEach(Receiver receiver);
    }

    /** Consumes changes in order. */
    public interface Receiver {
        /** Takes one change; a null value deletes the key. */
        void accept(Bytes key, byte @Nullable [] value);
    }
}
