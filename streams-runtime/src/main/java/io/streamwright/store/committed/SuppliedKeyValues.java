package io.streamwright.store.committed;

import com.google.common.collect.Iterators;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Adapts a user-supplied key-value store. */
public record SuppliedKeyValues(KeyValueStore<Bytes, byte[]> store) implements SuppliedEntries {

    /**
     * Creates and initializes a user-supplied key-value store. If {@code empty} is true, deletes the entries that an
     * earlier instance persisted.
     */
    public static SuppliedKeyValues open(KeyValueBytesStoreSupplier supplier, StateStoreContext task, boolean empty) {
        KeyValueStore<Bytes, byte[]> store = supplier.get();
        store.init(new SuppliedStoreContext(task, task.stateDir()), store);
        if (empty) {
            List<Bytes> keys = new ArrayList<>();
            try (KeyValueIterator<Bytes, byte[]> all = store.all()) {
                all.forEachRemaining(entry -> keys.add(entry.key));
            }
            keys.forEach(store::delete);
        }
        return new SuppliedKeyValues(store);
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        return store.get(key);
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        if (range.equals(KeyRange.ALL)) {
            return inRange(forward ? store.all() : store.reverseAll(), range);
        }
        return inRange(
                forward ? store.range(range.start(), range.end()) : store.reverseRange(range.start(), range.end()),
                range);
    }

    /**
     * Restricts an iterator of the user's store to a half-open key range, by skipping the upper bound that {@code
     * KeyValueStore.range} includes.
     */
    private static BytesIterator inRange(KeyValueIterator<Bytes, byte[]> entries, KeyRange range) {
        return new EntryCursor(Iterators.filter(entries, entry -> range.contains(entry.key)), entries::close);
    }

    @Override
    public void write(StoreUpdate update) {
        update.changes().forEach(store::put);
    }

    @Override
    public long approximateEntries() {
        return store.approximateNumEntries();
    }
}
