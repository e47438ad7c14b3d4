package io.streamwright.store.memory;

import io.streamwright.store.committed.StoreUpdate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store update with its changed keys and values collected into lists. Collecting may read the stores or fail, so it
 * happens before any in-memory entry changes.
 *
 * @param values one for each key; null deletes it
 */
record CommitChanges(StoreUpdate update, List<byte[]> keys, List<byte @Nullable []> values) {
    static CommitChanges of(StoreUpdate update) {
        List<byte[]> keys = new ArrayList<>();
        List<byte @Nullable []> values = new ArrayList<>();
        update.changes().forEach((key, value) -> {
            keys.add(key.get());
            values.add(value);
        });
        return new CommitChanges(update, keys, values);
    }

    long bytes() {
        long bytes = 0;
        for (int index = 0; index < keys.size(); index++) {
            byte[] value = values.get(index);
            bytes += keys.get(index).length + (value == null ? 0L : value.length);
        }
        return bytes;
    }
}
