package io.streamwright.store.committed;

import com.google.common.collect.Iterators;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.BytesSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Adapts a user-supplied key-value store. */
public record SuppliedKeyValues(KeyValueStore<Bytes, byte[]> store) implements SuppliedEntries {

    /**
     * Creates and initializes a user-supplied key-value store. If {@code empty} is true, deletes the entries that an
     * earlier instance persisted.
     */
    public static SuppliedKeyValues open(
            KeyValueBytesStoreSupplier supplier, CustomDirectory directory, StateStoreContext task, boolean empty) {
        return new SuppliedKeyValues(directory.openInTaskDirectory(supplier, task, store -> {
            if (empty) {
                new SuppliedKeyValues(store).clear();
            }
        }));
    }

    private void clear() {
        OptionalCalls.leftovers(store, this::keys)
                .forEach(key -> OptionalCalls.either(() -> delete(key), () -> putNull(key)));
    }

    private List<Bytes> keys() {
        List<Bytes> keys = new ArrayList<>();
        try (KeyValueIterator<Bytes, byte[]> all = store.all()) {
            all.forEachRemaining(entry -> keys.add(entry.key));
        }
        return keys;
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
        Bytes start = range.start();
        Supplier<BytesIterator> scan = () ->
                inRange(forward ? store.range(start, range.end()) : store.reverseRange(start, range.end()), range);
        return forward && start != null && range.equals(KeyRange.ofPrefix(start))
                ? OptionalCalls.either(scan, () -> inRange(store.prefixScan(start, new BytesSerializer()), range))
                : scan.get();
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
        update.changes().forEach(this::set);
    }

    /** In Kafka Streams, tables delete by writing null and processors often by {@code delete}. A store may have only one. */
    private void set(Bytes key, byte @Nullable [] value) {
        if (value != null) {
            store.put(key, value);
        } else {
            OptionalCalls.either(() -> putNull(key), () -> delete(key));
        }
    }

    private boolean delete(Bytes key) {
        store.delete(key);
        return true;
    }

    private boolean putNull(Bytes key) {
        store.put(key, null);
        return true;
    }

    @Override
    public long approximateEntries() {
        return store.approximateNumEntries();
    }
}
