package io.streamwright.store.spill;

import io.streamwright.bytes.FieldBytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** A map of bytes that continues on disk. Confined to the task's thread. */
public final class SpillingBytes {
    private static final int BYTES_PER_ENTRY = 120;

    private final SpillArea spills;
    private final SpillArea.Account account;

    /** These hide the spilled values of their keys. */
    private Map<Bytes, byte[]> newest = new HashMap<>();

    private long heapBytes;
    private @Nullable SpilledEntries spilled;

    public SpillingBytes(SpillArea spills) {
        this.spills = spills;
        this.account = spills.newAccount();
    }

    public void put(Bytes key, byte[] value) {
        if (account.mustSpill(heapBytes, spilled != null)) {
            SpilledEntries onDisk = spilled == null ? spills.newEntries() : spilled;
            spilled = onDisk;
            onDisk.add(writer ->
                    newest.forEach((id, older) -> writer.add(id, older.length).put(older)));
            clearHeap();
        }
        newest.put(key, value);
        heapBytes += BYTES_PER_ENTRY + key.get().length + value.length;
    }

    /** Returns null if the key has no value. */
    public byte @Nullable [] get(Bytes key) {
        byte[] value = newest.get(key);
        SpilledEntries.Entry entry = value != null || spilled == null ? null : spilled.get(key);
        if (entry == null) {
            return value;
        }
        ByteBuffer content = entry.content();
        return FieldBytes.take(content, content.remaining());
    }

    /** Frees its memory and its files. */
    public void clear() {
        clearHeap();
        SpilledEntries onDisk = spilled;
        spilled = null;
        if (onDisk != null) {
            onDisk.close();
        }
    }

    private void clearHeap() {
        newest = new HashMap<>();
        heapBytes = 0;
        account.clear();
    }
}
