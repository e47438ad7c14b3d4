package io.streamwright.store;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the access order of an LRU store's keys.
 *
 * <p>The order is transactional: a rollback undoes accesses, so reprocessing the same records evicts the same keys.
 * Each access has a sequence number, and a transaction saves the previous numbers of its keys. A rollback thus takes
 * time proportional to the number of keys accessed.
 *
 * <p>Confined to the task's thread.
 */
final class Recency {
    private static final long ABSENT = -1;

    private final int maxKeys;
    private final Map<Bytes, Long> uses = new HashMap<>();
    private final NavigableMap<Long, Bytes> keys = new TreeMap<>();
    /** Undo log of the open transaction: the previous sequence number of each key it accessed. */
    private Map<Bytes, Long> beforeOpen = new HashMap<>();
    /** Undo log of the committing transaction; null if there is none. */
    private @Nullable Map<Bytes, Long> beforeCommitting;

    private long nextUse;

    /** Creates an empty LRU order for a store with a capacity of {@code maxKeys} keys, which may be 0. */
    Recency(int maxKeys) {
        if (maxKeys < 0) {
            throw new IllegalArgumentException("at most " + maxKeys + " keys: the number cannot be negative");
        }
        this.maxKeys = maxKeys;
    }

    /** Marks a key as the most recently used, adding it if necessary. */
    void use(Bytes key) {
        move(key, nextUse++);
    }

    /** Removes a key. */
    void forget(Bytes key) {
        move(key, ABSENT);
    }

    private void move(Bytes key, long use) {
        long before = set(key, use);
        if (before != use) {
            beforeOpen.putIfAbsent(key, before);
        }
    }

    /**
     * Sets the sequence number of a key's last access to {@code use}, or removes the key if that is {@code ABSENT}.
     * Returns the previous number, or {@code ABSENT}. Writes no undo entry.
     */
    private long set(Bytes key, long use) {
        Long before = use == ABSENT ? uses.remove(key) : uses.put(key, use);
        if (before != null) {
            keys.remove(before);
        }
        if (use != ABSENT) {
            keys.put(use, key);
        }
        return before == null ? ABSENT : before;
    }

    /** Returns the least recently used key if the capacity is exceeded. */
    Optional<Bytes> excess() {
        return keys.size() > maxKeys ? Optional.of(keys.firstEntry().getValue()) : Optional.empty();
    }

    /**
     * Called when a commit starts: keeps the undo log of that transaction's key accesses until its outcome is known,
     * and starts a new one for the next transaction.
     */
    void seal() {
        beforeCommitting = beforeOpen;
        beforeOpen = new HashMap<>();
    }

    /** Makes the committing transaction's accesses permanent. */
    void committed() {
        beforeCommitting = null;
    }

    /** Makes all accesses so far permanent, as after a restore. */
    void settle() {
        beforeOpen = new HashMap<>();
        beforeCommitting = null;
    }

    /** Undoes the accesses of the open and committing transactions. */
    void rollback() {
        beforeOpen.forEach(this::set);
        if (beforeCommitting != null) {
            beforeCommitting.forEach(this::set);
        }
        settle();
    }

    /** Removes all keys. */
    void clear() {
        uses.clear();
        keys.clear();
        settle();
    }
}
