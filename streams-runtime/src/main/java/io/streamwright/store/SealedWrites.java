package io.streamwright.store;

import com.google.common.base.Suppliers;
import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.view.CommitInFlight;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Shows a sealed overlay on the heap to queries. They get copies of its arrays.
 *
 * <p>Thread-safe: nothing writes to the overlay any more. Its own index of keys belongs to the task's thread, so the first scan sorts another.
 */
final class SealedWrites implements CommitInFlight.Writes, SnapshotAfterWrites.Writes {
    private final Overlay overlay;
    private final Supplier<NavigableMap<Bytes, Change>> sorted = Suppliers.memoize(this::sort);

    SealedWrites(Overlay overlay) {
        this.overlay = overlay;
    }

    private NavigableMap<Bytes, Change> sort() {
        NavigableMap<Bytes, Change> byKey = new TreeMap<>();
        overlay.forEachChange(write -> byKey.put(write.key(), write));
        return byKey;
    }

    @Override
    public void keep() {
        overlay.keepForQuery();
    }

    @Override
    public boolean touch(Bytes key) {
        return overlay.find(key) != null;
    }

    @Override
    public boolean touch(KeyRange range) {
        return range.equals(KeyRange.ALL)
                ? !overlay.isEmpty()
                : !range.of(sorted.get()).isEmpty();
    }

    @Override
    public CommittedSnapshot after(CommittedSnapshot committed) {
        return new SnapshotAfterWrites(committed, this, () -> {});
    }

    @Override
    public @Nullable Change find(Bytes key) {
        return overlay.find(key);
    }

    @Override
    public BytesIterator over(BytesIterator before, KeyRange range, boolean forward) {
        NavigableMap<Bytes, Change> inRange = range.of(sorted.get());
        List<Change> changes = (forward ? inRange : inRange.descendingMap())
                .values().stream()
                        .map(write -> new Change(
                                Bytes.wrap(write.key().get().clone()), write.bytes(), write.start(), write.length()))
                        .toList();
        return new MergedIterator(changes, before, forward, _ -> {});
    }

    @Override
    public void forEachChange(Consumer<Change> action) {
        overlay.forEachChange(action);
    }
}
