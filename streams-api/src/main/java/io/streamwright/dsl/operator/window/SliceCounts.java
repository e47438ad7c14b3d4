package io.streamwright.dsl.operator.window;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.dsl.operator.HeaderCopies;
import io.streamwright.dsl.operator.Slice;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Window;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorNotes;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Counts the records of hopping windows by key and {@link Slice}, and adds each count to its windows once.
 *
 * <p><b>Invariant: the store and the forwarded updates are the same as if each record were added on arrival.</b> That needs a
 * table whose updates are cached, and whose store no other processor reads. Counts are added in the order of their last
 * records, with the headers and origin of those, and before any record that is not counted here. In that order no
 * window expires before its count is added: the watermark moves a store's expiry only after the commit's emission.
 *
 * <p>Confined to the task's thread.
 */
final class SliceCounts<K, V extends @Nullable Object> {
    /** The estimated heap for a count, and for each row that it will write. */
    private static final int ENTRY_BYTES = 100;

    private final TimeWindows windows;
    private final WindowRows<K, ?, Long> rows;
    private final ToLongFunction<V> weight;
    private final OperatorNotes notes;
    private final long bytesPerCount;
    private Map<Cell, Count<K>> held = inOrderOfUse();
    /** The windows of the slice that ends at {@code lastSliceEndMs}, which its counts share. */
    private List<Window> lastWindows = List.of();

    private long lastSliceEndMs = -1;

    SliceCounts(TimeWindows windows, WindowRows<K, ?, Long> rows, ToLongFunction<V> weight, OperatorNotes notes) {
        this.windows = windows;
        this.rows = rows;
        this.weight = weight;
        this.notes = notes;
        this.bytesPerCount = ENTRY_BYTES * (1 + windows.sizeMs / windows.advanceMs);
    }

    private static <K> Map<Cell, Count<K>> inOrderOfUse() {
        return new LinkedHashMap<>(16, 0.75f, true);
    }

    /**
     * Counts a record. Returns false if the caller must add it to its windows.
     *
     * @param streamTimeMs the time by which windows close
     */
    boolean hold(K key, Record<?, V> record, long streamTimeMs) {
        Slice slice = Slice.of(record.timestamp(), windows);
        if (slice.closeMs() <= streamTimeMs || !isValue(key)) {
            addToWindows();
            return false;
        }
        Cell cell = new Cell(key, slice.endMs());
        Count<K> count = held.get(cell);
        if (count == null) {
            if (slice.endMs() != lastSliceEndMs) {
                lastSliceEndMs = slice.endMs();
                lastWindows = List.copyOf(windows.windowsFor(record.timestamp()).values());
            }
            count = new Count<>(key, lastWindows);
            rows.deferredWindows().announceWrites(key, count.windows);
            held.put(cell, count);
            notes.countCachedUpdate();
            notes.addDeferredBytes(bytesPerCount);
        }
        count.records += weight.applyAsLong(record.value());
        count.timestamp = Math.max(count.timestamp, record.timestamp());
        count.headers = HeaderCopies.of(record);
        count.origin = notes.recordMetadata().orElse(null);
        return true;
    }

    /** Returns whether a key cannot change, and equals only keys that no serializer can tell from it. */
    private static boolean isValue(Object key) {
        return key instanceof String || key instanceof Long || key instanceof Integer || key instanceof UUID;
    }

    /** Adds all counts to their windows. */
    void addToWindows() {
        if (held.isEmpty()) {
            return;
        }
        Collection<Count<K>> counts = held.values();
        held = inOrderOfUse();
        notes.addDeferredBytes(-bytesPerCount * counts.size());
        for (Count<K> count : counts) {
            notes.emit(
                    count::held,
                    () -> notes.withOrigin(Optional.ofNullable(count.origin), count.timestamp, () -> add(count)));
        }
        rows.deferredWindows().endAnnouncements();
    }

    private void add(Count<K> count) {
        Record<K, Long> records = new Record<>(count.key, count.records, count.timestamp, count.headers);
        for (Window window : count.windows) {
            rows.add(records, window, (_, more, before) -> before == null ? more : Long.valueOf(before + more));
        }
    }

    private record Cell(Object key, long sliceEndMs) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Cell that && sliceEndMs == that.sliceEndMs && key.equals(that.key);
        }

        @Override
        public int hashCode() {
            return 31 * key.hashCode() + Long.hashCode(sliceEndMs);
        }
    }

    private static final class Count<K> {
        private final K key;
        private final List<Window> windows;

        private long records;
        private long timestamp;
        private @Nullable Headers headers;
        private @Nullable RecordMetadata origin;

        Count(K key, List<Window> windows) {
            this.key = key;
            this.windows = windows;
        }

        /** The count was never serialized, so it is shown as text. */
        HeldResult held() {
            return new HeldResult(
                    (key + "@" + windows).getBytes(UTF_8),
                    String.valueOf(key).getBytes(UTF_8),
                    Long.toString(records).getBytes(UTF_8),
                    timestamp);
        }
    }
}
