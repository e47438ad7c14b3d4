package io.streamwright.store.memory;

import io.streamwright.store.committed.StoreUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** A store update that can be applied without a failure. Computing changes may read the stores or fail, so that happens beforehand. */
final class CommitChanges {
    private static final int BATCH_KEYS = 256;

    private final StoreUpdate update;
    private final StoreUpdate.Changes changes;
    private long bytes;
    private int records;

    CommitChanges(StoreUpdate update) {
        this.update = update;
        this.changes = update.changes().isComputed() ? collected(update.changes()) : update.changes();
    }

    private static StoreUpdate.Changes collected(StoreUpdate.Changes changes) {
        List<Bytes> keys = new ArrayList<>();
        List<byte @Nullable []> values = new ArrayList<>();
        changes.forEach((key, value) -> {
            keys.add(key);
            values.add(value);
        });
        return receiver -> {
            for (int index = 0; index < keys.size(); index++) {
                receiver.accept(keys.get(index), values.get(index));
            }
        };
    }

    StoreUpdate update() {
        return update;
    }

    /** Passes on some hundred keys at a time, with a value or null for each, and counts them. Call it once. */
    void forEachBatch(BiConsumer<List<byte[]>, List<byte @Nullable []>> action) {
        List<byte[]> keys = new ArrayList<>();
        List<byte @Nullable []> values = new ArrayList<>();
        changes.forEach((key, value) -> {
            keys.add(key.get());
            values.add(value);
            records++;
            bytes += key.get().length + (value == null ? 0L : value.length);
            if (keys.size() == BATCH_KEYS) {
                action.accept(keys, values);
                keys.clear();
                values.clear();
            }
        });
        action.accept(keys, values);
    }

    long bytes() {
        return bytes;
    }

    int records() {
        return records;
    }
}
