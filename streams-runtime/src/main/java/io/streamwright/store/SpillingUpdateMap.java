package io.streamwright.store;

import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.spill.SpilledEntries;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.UpdateMap;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Keeps updates as objects until the {@link io.streamwright.store.spill.SpillBudget} moves them to disk. Confined to the task's thread. */
final class SpillingUpdateMap<K, V> implements UpdateMap<K, V> {
    /** The heap that an update takes beside its keys and rows. */
    private static final int BYTES_PER_UPDATE = 320;

    private final SpillArea spills;
    private final SpillArea.Account account;

    /** These hide the spilled updates of their keys. */
    private Map<Bytes, HeldUpdate<K, V>> newest = new HashMap<>();

    private long heapBytes;
    private @Nullable SpilledUpdates<K, V> spilled;

    SpillingUpdateMap(SpillArea spills) {
        this.spills = spills;
        this.account = spills.newAccount();
    }

    @Override
    public void put(Bytes key, HeldUpdate<K, V> update) {
        if (account.mustSpill(heapBytes, spilled != null)) {
            SpilledUpdates<K, V> onDisk = spilled == null ? new SpilledUpdates<>(spills.newEntries()) : spilled;
            spilled = onDisk;
            onDisk.entries.add(writer -> newest.forEach((id, older) -> onDisk.write(writer, id, older)));
            clearHeap();
        }
        newest.put(key, update);
        heapBytes += BYTES_PER_UPDATE + 2L * update.after().id().length + UpdatePacker.sizeOf(update);
    }

    @Override
    public @Nullable HeldUpdate<K, V> get(Bytes key) {
        HeldUpdate<K, V> update = newest.get(key);
        if (update != null || spilled == null) {
            return update;
        }
        SpilledEntries.Entry entry = spilled.entries.get(key);
        return entry == null ? null : spilled.read(entry);
    }

    @Override
    public void clear() {
        clearHeap();
        SpilledUpdates<K, V> onDisk = spilled;
        spilled = null;
        if (onDisk != null) {
            onDisk.entries.close();
        }
    }

    private void clearHeap() {
        newest = new HashMap<>();
        heapBytes = 0;
        account.clear();
    }
}
