package io.streamwright.store.memory;

import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.view.WrittenKeys;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Searches the keys of an arena to which another thread is still adding. The searches build the indexes that they need, so the arena's
 * owner does no work for them.
 *
 * <p>Not thread-safe.
 */
public final class ArenaKeys implements WrittenKeys {
    private final EntryArena arena;
    private final HashSlots slots = new HashSlots(0);
    private final KeyOrder order;

    // The addresses of the last entry that searches see, of the last in slots, and of the last in order.
    private int last = EntryArena.NONE;
    private int lastHashed = EntryArena.NONE;
    private int lastOrdered = EntryArena.NONE;

    public ArenaKeys(EntryArena arena) {
        this.arena = arena;
        this.order = new KeyOrder(arena);
    }

    /** Lets searches see the entries up to an address, which the owner must have published safely. */
    public void extendTo(int address) {
        last = address;
    }

    @Override
    public boolean contains(Bytes key) {
        hashNewKeys();
        return addressOf(key.get()) != EntryArena.NONE;
    }

    private void hashNewKeys() {
        arena.forEachAfter(lastHashed, last, address -> {
            byte[] key = arena.key(address);
            int hash = KeyBytes.hash(key);
            int slot = slots.slotOf(arena, key, hash);
            if (slots.get(slot) == EntryArena.NONE) {
                slots.set(slot, hash, address);
            }
        });
        lastHashed = last;
    }

    private int addressOf(byte[] key) {
        return slots.get(slots.slotOf(arena, key, KeyBytes.hash(key)));
    }

    @Override
    public @Nullable Bytes first(KeyRange range, Predicate<Bytes> filter) {
        orderNewKeys();
        int[] visited = {EntryArena.NONE};
        boolean isNoneFound = order.scan(range, true, address -> {
            visited[0] = address;
            return !filter.test(Bytes.wrap(arena.key(address)));
        });
        return isNoneFound ? null : Bytes.wrap(arena.key(visited[0]));
    }

    private void orderNewKeys() {
        hashNewKeys();
        arena.forEachAfter(lastOrdered, last, address -> {
            byte[] key = arena.key(address);
            if (addressOf(key) == address) { // a key whose write was undone can have a second entry
                order.insert(key, address);
            }
        });
        lastOrdered = last;
    }
}
