package io.streamwright.store;

import com.google.common.math.LongMath;
import io.streamwright.KeyValue;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogRecord;
import io.streamwright.log.embedded.coordinator.AddOutcome.Listed;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import io.streamwright.store.committed.LostHistory;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.store.view.StoreIterator;
import io.streamwright.store.window.Emitted;
import io.streamwright.store.window.WindowHeader;
import io.streamwright.store.window.WindowLayout;
import io.streamwright.store.window.WindowsSpec;
import io.streamwright.topology.DeferredWindows;
import io.streamwright.topology.ExpiringStore;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.StreamTimeKeeper;
import io.streamwright.topology.TableStore;
import io.streamwright.topology.Unread;
import io.streamwright.topology.WindowScanOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Base class for window and session stores.
 *
 * <p>Confined to the task's thread.
 *
 * @param <V> the value type without timestamp or headers
 */
abstract class TypedWindows<K, V> extends TypedStore<K, V>
        implements StreamTimeKeeper,
                EmissionKeeper,
                ExpiringStore,
                DeferredWindows<K>,
                WindowScanOrder<K>,
                ListedKeys<Windowed<K>>,
                TableStore<Windowed<K>, V> {
    private static final Logger LOG = LoggerFactory.getLogger(TypedWindows.class);

    private final WindowsSpec spec;

    private final Map<String, Long> retainedByHolder = new HashMap<>();
    private long retainedFromMs = WindowHeader.NOT_RETAINED;

    /** The mapping from windowed keys to storage keys and segments; null until the store opens. */
    private @Nullable WindowLayout layout;
    /** The parsed form of {@code knownHeaderBytes}. The metadata entry is read several times per record. */
    private @Nullable WindowHeader knownHeader;

    private byte @Nullable [] knownHeaderBytes;
    /**
     * The highest window start (or session end) written before the open transaction. A scan of later windows needs only
     * that transaction's writes. Valid while {@code earlierWindowsGeneration} equals the byte store's change counter.
     */
    private long earlierWindowsMs;

    private long earlierWindowsGeneration = -1;

    TypedWindows(StoreSpec<?> store, WindowsSpec spec) {
        super(store);
        this.spec = spec;
    }

    @Override
    protected void opened(StoreBytes bytes) {
        earlierWindowsGeneration = -1;
        layout = WindowKeys.in(bytes, spec).layout();
    }

    /** Returns the changelog key of a serialized key in a window. */
    abstract byte[] windowKey(byte[] key, Window window);

    /**
     * Writes a serialized key and value for a window or session; a row without a value is a deletion.
     *
     * @param windowKey the result of {@link #windowKey}
     */
    abstract void putRow(Row<K, V> row, byte[] windowKey);

    @Override
    public StoredRow<Windowed<K>, V> row(Windowed<K> key) {
        Binding<K, V> binding = binding();
        Row<K, V> row = binding.keyRow(key.key());
        byte[] windowKey = windowKey(row.keyBytes().get(), key.window());
        return new Row.InWindow<>(row.holding(find(binding, windowKey)), key.window(), windowKey);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same instance saves a comparison
    public StoredRow<Windowed<K>, V> write(
            Windowed<K> key, @Nullable V value, long timestamp, @Nullable StoredRow<Windowed<K>, V> previous) {
        Row.InWindow<K, V> earlier = previous instanceof Row.InWindow<K, V> known ? known : null;
        Binding<K, V> binding = binding();
        long start = binding.meter().put().start();
        Row<K, V> row = binding.tableRow(key.key(), value, timestamp, earlier == null ? null : earlier.row());
        byte[] windowKey = earlier != null && earlier.row().id() == row.id()
                ? earlier.windowKey()
                : windowKey(row.id(), key.window());
        if (earlier != null && earlier.exists() && hasExpired(spec.form().timeOf(windowKey))) {
            // The write was deferred, and the changelog must not end with an earlier value.
            putInPlaces(binding.bytes(), windowKey, row);
        } else {
            putRow(row, windowKey);
        }
        binding.putDone(start);
        return new Row.InWindow<>(row, key.window(), windowKey);
    }

    /**
     * Writes a row for the public interface of the store, and reports it unless its window has expired.
     *
     * @param timestamp negative if the row has none
     */
    final void change(Windowed<K> key, Row<K, V> row, long timestamp) {
        Window window = key.window();
        byte[] windowKey = windowKey(row.id(), window);
        Consumer<RowChange<?, ?>> watcher = watcher();
        if (watcher == null || hasExpired(spec.form().timeOf(windowKey))) {
            putRow(row, windowKey);
            return;
        }
        Row<K, V> before = row.holding(binding().bytes().get(layout().stored(windowKey)));
        putRow(row, windowKey);
        watcher.accept(new RowChange<>(
                key,
                new Row.InWindow<>(before, window, windowKey),
                new Row.InWindow<>(row, window, windowKey),
                timestamp));
    }

    @Override
    public void announceWrites(K key, List<Window> windows) {
        Binding<K, V> binding = binding();
        byte[] keyBytes = keyBytes(binding, key).clone(); // a serializer may reuse its array
        WindowLayout keys = layout();
        binding.bytes().announceWrites(() -> {
            List<Bytes> places = new ArrayList<>();
            windows.forEach(window -> keys.forEachPlace(windowKey(keyBytes, window), places::add));
            return places;
        });
    }

    @Override
    public void endAnnouncements() {
        binding().bytes().endAnnouncements();
    }

    @Override
    public void retainFrom(String holder, long timeMs) {
        retainedByHolder.put(holder, timeMs);
        retainedFromMs = Collections.min(retainedByHolder.values());
    }

    @Override
    public boolean hasExpired(long timeMs) {
        return timeMs < layout().firstLiveMs(header(binding()));
    }

    @Override
    public Emitted emitted() {
        return Emitted.of(binding().bytes().get(Emitted.KEY));
    }

    @Override
    public FormerProgress<K> formerProgress(String name) {
        FormerProgress<byte[]> former = emitted().former(name);
        return new FormerProgress<>(former.highest(), key -> former.ofKey().applyAsLong(keyBytes(binding(), key)));
    }

    @Override
    public void log(Emitted emitted) {
        StoreBytes bytes = binding().bytes();
        if (bytes.get(WindowHeader.KEY) == null) { // entries without it would belong to another type of store
            bytes.put(WindowHeader.KEY, layout().fresh().toBytes());
        }
        bytes.put(Emitted.KEY, emitted.toBytes());
    }

    @Override
    public long reachedTimeMs() {
        long firstLiveMs = layout().firstLiveMs(header(binding()));
        // A sliding window can start a millisecond after the newest record.
        long expiredAtMs = firstLiveMs == 0 ? -1 : Math.min(streamTimeMs(), firstLiveMs + spec.retentionMs() - 2);
        return Math.max(emitted().timeMs(), expiredAtMs);
    }

    @Override
    public boolean isByTimeAlone() {
        return layout().order() == WindowLayout.Order.BY_TIME;
    }

    @Override
    public boolean hasLostWindows() {
        WindowHeader header = header(binding());
        return layout().firstLiveMs(header) < header.lostBeforeMs();
    }

    @Override
    public boolean scansBefore(Windowed<K> one, Windowed<K> other) {
        return scanned(one).compareTo(scanned(other)) < 0;
    }

    @Override
    public <S> Unread<KeyValue<Windowed<K>, S>> takeNext(KeyValueIterator<Windowed<K>, S> scan) {
        return ((WindowEntries<Windowed<K>, S>) scan).nextUnread(this::asResult);
    }

    private HeldResult asResult(Bytes key, byte[] stored) {
        ValueLayout values = binding().serdes().layout();
        return new HeldResult(
                key.get(), layout().keyOf(key), values.value(stored), values.timestamp(stored, layout().timeOf(key)));
    }

    /** Deserializes the key of an entry. */
    abstract Windowed<K> windowed(Binding<K, V> binding, Bytes stored, byte[] value);

    @Override
    public List<Listed<Windowed<K>>> keysFrom(Bytes position, int maxKeys, long maxBytes) {
        Binding<K, V> binding = binding();
        List<Listed<Windowed<K>>> keys = new ArrayList<>();
        long bytes = 0;
        Times times = times(binding, 0, Long.MAX_VALUE);
        for (KeyRange range : ranges(binding, times, part -> layout().ranges(null, null, part.fromMs, part.toMs))) {
            KeyRange rest = range.from(position);
            if (rest.isEmpty() || keys.size() == maxKeys || bytes >= maxBytes) {
                continue;
            }
            // A supplied store is searched by times, and not from any entry on.
            try (StoreIterator entries = binding.bytes().iterate(isBuiltIn() ? rest : range, true)) {
                for (; entries.isValid() && keys.size() < maxKeys && bytes < maxBytes; entries.advance()) {
                    Bytes key = entries.key();
                    byte[] value = entries.value();
                    if (key.compareTo(position) >= 0 && times.contain(layout().timeOf(key))) {
                        bytes += key.get().length + value.length;
                        keys.add(new Listed<>(
                                key, new Unread<>(() -> asResult(key, value), () -> windowed(binding, key, value))));
                    }
                }
            }
        }
        return keys;
    }

    @Override
    public Bytes positionOf(Windowed<K> key) {
        return scanned(key);
    }

    @Override
    public boolean lists(Windowed<K> key) {
        return row(key).exists();
    }

    private Bytes scanned(Windowed<K> key) {
        return layout().scanned(windowKey(keyBytes(binding(), key.key()), key.window()));
    }

    final WindowLayout layout() {
        return Objects.requireNonNull(layout, "layout of an open store");
    }

    @SuppressWarnings("ReferenceEquality") // the same array saves parsing it again
    final WindowHeader header(Binding<K, V> binding) {
        byte[] stored = binding.bytes().getOften(WindowHeader.KEY);
        if (stored != knownHeaderBytes) {
            knownHeader = WindowHeader.of(stored);
            knownHeaderBytes = stored;
        }
        return knownHeader == null ? layout().fresh() : knownHeader;
    }

    /** Serializes a key for a lookup. */
    final byte[] keyBytes(Binding<K, V> binding, K key) {
        return binding.keyRow(key).keyBytes().get();
    }

    /** Serializes the bounds of a key range; null means unbounded. */
    final Keys keys(Binding<K, V> binding, @Nullable K from, @Nullable K to) {
        return new Keys(from == null ? null : keyBytes(binding, from), to == null ? null : keyBytes(binding, to));
    }

    /**
     * Writes or deletes a key's value in one window. Returns false, and writes nothing, if the window has expired.
     *
     * @param header the store's metadata entry, with its stream time, as of before the write
     * @param windowKey the windowed key in changelog format
     */
    @SuppressWarnings("ReferenceEquality") // a header that does not change returns itself
    final boolean put(Binding<K, V> binding, WindowHeader header, byte[] windowKey, Row<K, V> row) {
        long timeMs = spec.form().timeOf(windowKey);
        if (timeMs < layout().firstLiveMs(header)) {
            LOG.debug(
                    "store={} window time={} expired: streamTime={} retentionMs={}",
                    name(),
                    timeMs,
                    header.observedMs(),
                    spec.retentionMs());
            return false;
        }
        StoreBytes bytes = binding.bytes();

        putInPlaces(bytes, windowKey, row);
        long changedMs = binding.serdes().layout().timestamp(row.stored(), bytes.currentTimestamp());
        WindowHeader after = header.after(timeMs, changedMs, spec.form().sequenceOf(windowKey));
        if (timeMs > header.observedMs() || header.retainedFromMs() != WindowHeader.NOT_RETAINED) {
            long keptMs = layout().retentionStartMs(header) - layout().firstLiveMs(header);
            long limitMs = bytes.expiryLimitMs(timeMs, header.observedMs() - keptMs);
            long leadMs = Math.max(0, LongMath.saturatedSubtract(after.observedMs(), limitMs));
            long neededMs = Math.min(retainedFromMs, layout().retentionStartMs(after) - leadMs);
            long fromMs = Math.max(neededMs, layout().firstLiveMs(header));
            after = after.retainingFrom(fromMs < layout().retentionStartMs(after) ? fromMs : WindowHeader.NOT_RETAINED)
                    .covering(windowKey);
        }
        if (after != header) {
            knownHeader = after;
            knownHeaderBytes = after.toBytes();
            bytes.put(WindowHeader.KEY, knownHeaderBytes);
        }
        return true;
    }

    private void putInPlaces(StoreBytes bytes, byte[] windowKey, Row<K, V> row) {
        layout().forEachPlace(windowKey, place -> bytes.put(place, row.stored(), row.headersOfDeletion()));
    }

    /** Returns the stored value of a window; null if it is absent or expired. */
    final byte @Nullable [] find(Binding<K, V> binding, byte[] windowKey) {
        long start = binding.meter().get().start();
        Bytes place = layout().stored(windowKey);
        binding.bytes().readsRows(written -> written.contains(place));
        WindowHeader header = header(binding);
        long timeMs = spec.form().timeOf(windowKey);
        boolean isLive = timeMs >= layout().firstLiveMs(header);
        byte[] stored = isLive ? binding.bytes().get(place) : null;
        if (timeMs < header.lostBeforeMs() && isLive && stored == null) {
            throw LostHistory.ofWindows(name(), timeMs, header.lostBeforeMs());
        }
        binding.meter().get().stop(start);
        return stored;
    }

    /** Narrows a time range to the part that can contain unexpired windows. Throws if some of those are lost. */
    final Times times(Binding<K, V> binding, long fromMs, long toMs) {
        WindowHeader header = header(binding);
        long firstMs = Math.max(fromMs, layout().firstLiveMs(header));
        if (firstMs < header.lostBeforeMs() && firstMs <= toMs) {
            throw LostHistory.ofWindows(name(), firstMs, header.lostBeforeMs());
        }
        return new Times(firstMs, Math.min(toMs, header.observedMs()));
    }

    /**
     * Names the windows that a scan is about to read. Its own ranges would not do: they cover other windows, and end at the newest that is
     * committed.
     *
     * @param fromMs the lower bound that the caller gave
     * @param toMs the upper bound that the caller gave
     * @param inside tests the store key of a window within those times
     */
    final void readsWindows(Binding<K, V> binding, Keys keys, long fromMs, long toMs, Predicate<Bytes> inside) {
        binding.bytes().readsRows(written -> {
            Times times = new Times(Math.max(0, fromMs), toMs);
            Predicate<Bytes> isRead = stored -> times.contain(layout().timeOf(stored))
                    && keys.contain(layout().keyOf(stored))
                    && inside.test(stored);
            return times.fromMs <= toMs
                    && inOccupiedSegments(times, written::first, part -> rangesOf(keys, part)).stream()
                            .anyMatch(range -> written.first(range, isRead) != null);
        });
    }

    private List<KeyRange> rangesOf(Keys keys, Times times) {
        return keys.first != null && Arrays.equals(keys.first, keys.last)
                ? layout().rangesOf(keys.first, times.fromMs, times.toMs)
                : layout().ranges(keys.first, keys.last, times.fromMs, times.toMs);
    }

    /** Opens iterators, in iteration order, that cover at least the windows of a serialized key within {@code times}. */
    final List<StoreIterator> scan(Binding<K, V> binding, byte[] key, Times times, boolean forward) {
        List<KeyRange> ranges = ranges(binding, times, part -> layout().rangesOf(key, part.fromMs, part.toMs));
        return open(binding, times, ranges, keySpanMs(), forward);
    }

    /** Returns how many milliseconds the scans of one key usually span; 0 if that varies. */
    long keySpanMs() {
        return 0;
    }

    /** As for one key, opens iterators for a range of keys. */
    final List<StoreIterator> scan(Binding<K, V> binding, Keys keys, Times times, boolean forward) {
        List<KeyRange> ranges =
                ranges(binding, times, part -> layout().ranges(keys.first, keys.last, part.fromMs, part.toMs));
        return open(binding, times, ranges, 0, forward);
    }

    /**
     * Returns the key ranges to scan for a range of window times. Windows kept beyond the retention period can be any
     * number of segments apart, so a long time range omits empty segments.
     *
     * @param ofTimes computes the key ranges for all or part of {@code times}
     */
    private List<KeyRange> ranges(Binding<K, V> binding, Times times, Function<Times, List<KeyRange>> ofTimes) {
        if (times.fromMs > times.toMs
                || (times.toMs - times.fromMs) / 2 <= spec.retentionMs()
                || layout().order() == WindowLayout.Order.BY_TIME) {
            return ofTimes.apply(times);
        }
        return inOccupiedSegments(
                times,
                segments -> {
                    KeyValue<Bytes, byte[]> next = binding.bytes().nearest(segments, true);
                    return next == null ? null : next.key;
                },
                ofTimes);
    }

    /** Returns the key ranges for the parts of some times in which {@code first} finds a window. */
    private List<KeyRange> inOccupiedSegments(
            Times times, Function<KeyRange, @Nullable Bytes> first, Function<Times, List<KeyRange>> ofTimes) {
        List<KeyRange> ranges = new ArrayList<>();
        long intervalMs = layout().segmentIntervalMs();
        for (long doneMs = times.fromMs - 1; doneMs < times.toMs; ) {
            Bytes next = first.apply(layout().segments(doneMs + 1, times.toMs));
            if (next == null) {
                break;
            }
            long startMs = layout().timeOf(next) / intervalMs * intervalMs;
            doneMs = Math.min(times.toMs, LongMath.saturatedAdd(startMs, intervalMs - 1));
            ranges.addAll(ofTimes.apply(new Times(Math.max(times.fromMs, startMs), doneMs)));
        }
        return ranges;
    }

    /**
     * Opens an iterator for each key range and returns them in iteration order. All are opened at once, so that later
     * writes affect none of them.
     *
     * @param times the window times that the ranges cover
     * @param ascending the key ranges in ascending order
     * @param keySpanMs 0 unless the ranges are those of one key; see {@link #keySpanMs}
     */
    private List<StoreIterator> open(
            Binding<K, V> binding, Times times, List<KeyRange> ascending, long keySpanMs, boolean forward) {
        long start = binding.meter().get().start();
        List<StoreIterator> opened = new ArrayList<>(ascending.size());
        for (int index = 0; index < ascending.size(); index++) {
            KeyRange range = ascending.get(forward ? index : ascending.size() - 1 - index);
            KeyWindows windows = keySpanMs == 0
                    ? null
                    : new KeyWindows(
                            Objects.requireNonNull(range.start()).get(),
                            spec.form().suffixBytes(),
                            times.fromMs,
                            times.toMs,
                            keySpanMs);
            if (!(binding.bytes() instanceof TransactionalStore store)) {
                opened.add(binding.bytes().iterate(range, forward));
            } else if (times.fromMs > earlierWindowsMs(store)) {
                // While a backlog is processed, a transaction spans much event time, and most searches stay within it.
                opened.add(store.iterateOpen(windows, range, forward));
            } else {
                opened.add(store.iterateSince(times.fromMs, windows, range, forward));
            }
        }
        binding.meter().get().stop(start);
        return opened;
    }

    private long earlierWindowsMs(TransactionalStore store) {
        if (earlierWindowsGeneration != store.generation()) {
            WindowHeader header = WindowHeader.of(store.valueBeforeOpen(WindowHeader.KEY));
            earlierWindowsMs = (header == null ? layout().fresh() : header).observedMs();
            earlierWindowsGeneration = store.generation();
        }
        return earlierWindowsMs;
    }

    final K readKey(Binding<K, V> binding, Bytes stored, byte[] value) {

        return binding.serdes().readKey(Bytes.wrap(layout().keyOf(stored)), value, LogRecord.NO_HEADERS);
    }

    /** An inclusive range of window start times, or of session end times. */
    record Times(long fromMs, long toMs) {
        boolean contain(long timeMs) {
            return fromMs <= timeMs && timeMs <= toMs;
        }
    }

    /** An inclusive range of serialized keys; null means unbounded. */
    record Keys(byte @Nullable [] first, byte @Nullable [] last) {
        boolean contain(byte[] key) {
            return (first == null || Arrays.compareUnsigned(first, key) <= 0)
                    && (last == null || Arrays.compareUnsigned(key, last) <= 0);
        }
    }
}
