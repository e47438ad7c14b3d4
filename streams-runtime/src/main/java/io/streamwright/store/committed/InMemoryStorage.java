package io.streamwright.store.committed;

import io.streamwright.metrics.MetricGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Keeps committed entries on the heap until the task closes, in one {@link EntryTree} per store.
 *
 * <p>Confined to the task's thread.
 */
public final class InMemoryStorage implements CommittedStorage {
    private final Map<String, Entries> stores = new HashMap<>();
    private final Map<String, Long> positions = new HashMap<>();

    @Override
    public CommittedStore store(String name) {
        return entries(name);
    }

    private Entries entries(String name) {
        return stores.computeIfAbsent(name, _ -> new Entries());
    }

    @Override
    public OptionalLong position(String name) {
        Long position = positions.get(name);
        return position == null ? OptionalLong.empty() : OptionalLong.of(position);
    }

    /**
     * {@inheritDoc}
     *
     * <p>The heap may have no room for both the old and the new values of a large update, so that replaces them as it goes. If it fails,
     * the store has its old position, from which a restore completes it.
     */
    @Override
    public void write(List<StoreUpdate> updates) {
        Map<Entries, EntryTree> next = new LinkedHashMap<>();
        for (StoreUpdate update : updates) {
            Entries entries = entries(update.store());
            EntryTreeEdit edit = entries.tree.edit();
            update.dropped().ifPresent(edit::drop);
            if (update.changes().isLarge()) {
                update.changes().forEach((key, value) -> {
                    edit.set(key, value);
                    entries.become(edit.done());
                });
            } else {
                update.changes().forEach(edit::set);
            }
            next.put(entries, edit.done());
        }
        next.forEach(Entries::become);
        updates.forEach(update -> positions.put(update.store(), update.position()));
    }

    @Override
    public Load prepareLoad(List<Path> files) throws IOException {
        EntryTreeEdit edit = EntryTree.EMPTY.edit();
        for (Path file : files) {
            PersistentStorageProvider.installed().tableFiles().read(file, edit::set);
        }
        EntryTree tree = edit.done();
        return (name, position, _) -> {
            entries(name).become(tree);
            positions.put(name, position);
        };
    }

    @Override
    public void reset(String name) {
        entries(name).become(EntryTree.EMPTY);
        positions.put(name, 0L);
    }

    @Override
    public void publishMetrics(String name, MetricGroup state) {
        state.gauge("num-keys", "The number of committed entries", store(name)::approximateEntries);
    }

    @Override
    public void close() {
        stores.values().forEach(entries -> entries.become(EntryTree.EMPTY));
        stores.clear();
        positions.clear();
    }

    /** The entries of one store. Owner: the storage. */
    private static final class Entries implements CommittedStore {
        // Volatile to publish the tree safely to threads that take snapshots. Only the owner writes it.
        private volatile EntryTree tree = EntryTree.EMPTY;

        void become(EntryTree next) {
            tree = next;
        }

        @Override
        public byte @Nullable [] get(Bytes key) {
            return tree.get(key);
        }

        @Override
        public BytesIterator iterate(KeyRange range, boolean forward) {
            return tree.iterate(range, forward);
        }

        @Override
        public long approximateEntries() {
            return tree.approximateEntries();
        }

        /** Returns true, since the trees are immutable. */
        @Override
        public boolean hasSnapshotIterators() {
            return true;
        }

        @Override
        public CommittedSnapshot snapshot() {
            return tree;
        }
    }
}
