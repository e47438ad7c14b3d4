package io.streamwright.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;

/**
 * Tracks the access order of an LRU store's keys.
 *
 * <p>The order is transactional: a rollback undoes accesses, so reprocessing the same records evicts the same keys. The uses form a ring, oldest
 * first. A transaction only marks the uses of earlier ones as replaced, and its commit removes them. A rollback thus takes time proportional to the
 * number of keys accessed.
 *
 * <p>Confined to the task's thread.
 */
final class Recency {
    private final int maxKeys;

    /** The uses that are not replaced. */
    private final Map<Bytes, Use> uses = new HashMap<>();

    /** The start and end of the ring. */
    private final Use head = new Use(Bytes.wrap(Bytes.EMPTY), -1);

    /** All uses up to this one are replaced, so the search for the oldest key passes each only once. */
    private Use searched = head;

    private List<Use> replacedByOpen = new ArrayList<>();
    private List<Use> replacedByCommitting = List.of();

    // Transactions are numbered.
    private long open;
    private long firstUndecided;

    /** Creates an empty LRU order for a store with a capacity of {@code maxKeys} keys, which may be 0. */
    Recency(int maxKeys) {
        if (maxKeys < 0) {
            throw new IllegalArgumentException("at most " + maxKeys + " keys: the number cannot be negative");
        }
        this.maxKeys = maxKeys;
    }

    /** Marks a key as the most recently used, adding it if necessary. */
    void use(Bytes key) {
        Use use = uses.get(key);
        if (use != null) {
            retire(use);
        }
        if (use == null || use.isReplaced) {
            use = new Use(use == null ? key : use.key, open);
            uses.put(use.key, use);
        }
        use.next = head;
        use.previous = head.previous;
        head.previous.next = use;
        head.previous = use;
    }

    /** Removes a key. */
    void forget(Bytes key) {
        Use use = uses.remove(key);
        if (use != null) {
            retire(use);
        }
    }

    private void retire(Use use) {
        if (use.transaction == open) {
            unlink(use);
        } else {
            use.isReplaced = true;
            replacedByOpen.add(use);
        }
    }

    private void unlink(Use use) {
        if (searched.equals(use)) {
            searched = use.previous;
        }
        use.previous.next = use.next;
        use.next.previous = use.previous;
    }

    /** Returns the least recently used key if the capacity is exceeded. */
    Optional<Bytes> excess() {
        if (uses.size() <= maxKeys) {
            return Optional.empty();
        }
        while (searched.next.isReplaced) {
            searched = searched.next;
        }
        return Optional.of(searched.next.key);
    }

    /** Called when a commit starts: that transaction's accesses can be undone until its outcome is known. */
    void seal() {
        replacedByCommitting = replacedByOpen;
        replacedByOpen = new ArrayList<>();
        open++;
    }

    /** Makes the committing transaction's accesses permanent. */
    void committed() {
        replacedByCommitting.forEach(this::unlink);
        replacedByCommitting = List.of();
        firstUndecided = open;
    }

    /** Makes all accesses so far permanent, as after a restore. */
    void settle() {
        committed();
        seal();
        committed();
    }

    /** Undoes the accesses of the open and committing transactions. */
    void rollback() {
        searched = head;
        while (head.previous.transaction >= firstUndecided) {
            uses.remove(head.previous.key, head.previous);
            unlink(head.previous);
        }
        for (List<Use> replaced : List.of(replacedByCommitting, replacedByOpen)) {
            replaced.stream().filter(use -> use.transaction < firstUndecided).forEach(use -> {
                use.isReplaced = false;
                uses.put(use.key, use);
            });
        }
        replacedByOpen.clear();
        replacedByCommitting = List.of();
        firstUndecided = open;
    }

    /** Removes all keys. */
    void clear() {
        List.copyOf(uses.keySet()).forEach(this::forget);
        settle();
    }

    private static final class Use {
        private final Bytes key;
        private final long transaction;
        private Use previous = this;
        private Use next = this;
        private boolean isReplaced;

        Use(Bytes key, long transaction) {
            this.key = key;
            this.transaction = transaction;
        }
    }
}
