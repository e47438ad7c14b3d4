package io.streamwright.store;

import com.google.common.math.LongMath;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.settings.Strictness;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.WindowBytesStoreSupplier;
import io.streamwright.state.WindowStore;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.state.spec.KeepsHeaders;
import io.streamwright.state.spec.WindowStoreSpec;
import io.streamwright.store.committed.SuppliedStorage;
import io.streamwright.store.window.WindowHeader;
import io.streamwright.store.window.WindowKey;
import io.streamwright.store.window.WindowLayout;
import io.streamwright.store.window.WindowsSpec;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The window store that processors use.
 *
 * <p>The subclasses only bind a public store interface to its {@link ValueShape}.
 *
 * <p>Confined to the task's thread.
 *
 * @param <V> the value type without timestamp or headers
 * @param <S> the value type of the public store interface
 */
abstract class TypedWindowStore<K, V, S> extends TypedWindows<K, V> implements WindowStore<K, S> {
    private final WindowStoreSpec<K, V> spec;
    private final ValueShape<V, S> shape;
    private final WindowBytesStoreSupplier supplier;

    TypedWindowStore(WindowStoreSpec<K, V> spec, ValueShape<V, S> shape) {
        super(spec, WindowsSpec.of(spec));
        this.spec = spec;
        this.shape = shape;
        this.supplier = spec.supplier();
    }

    static <K, V> TypedWindowStore<K, V, ?> of(WindowStoreSpec<K, V> spec) {
        return switch (spec.format()) {
            case PLAIN -> new Plain<>(spec);
            case TIMESTAMPED -> new Timestamped<>(spec);
            case HEADERS -> new WithHeaders<>(spec);
        };
    }

    @Override
    protected TypedStore<K, V> unopenedCopy() {
        return of(spec);
    }

    /**
     * Returns the highest record timestamp written. A store without timestamps holds single records, whose window start
     * is their timestamp, so it returns the highest window start.
     */
    @Override
    public long streamTimeMs() {
        WindowHeader header = header(binding());
        return binding().serdes().layout().hasTimestamp() ? header.newestMs() : header.observedMs();
    }

    @Override
    public void put(K key, @Nullable S value, long windowStartTimestamp) {
        Binding<K, V> binding = binding();
        binding.bytes().requireWritable();
        long start = binding.meter().put().start();
        Row<K, V> row = binding.row(key, value, shape);
        if (watcher() == null || windowStartTimestamp < 0) {
            putRow(row, windowStartTimestamp);
        } else {
            Window window = TimeWindow.ofSize(windowStartTimestamp, supplier.windowSize());
            change(new Windowed<>(key, window), row, value == null ? -1 : shape.timestamp(value));
        }
        binding.putDone(start);
    }

    /** A join retains duplicates, and looks up one window size for each record. */
    @Override
    long keySpanMs() {
        return supplier.retainDuplicates() && layout().order() != WindowLayout.Order.BY_TIME
                ? LongMath.saturatedAdd(Math.max(0, supplier.windowSize()), 1)
                : 0;
    }

    @Override
    byte[] windowKey(byte[] key, Window window) {
        return WindowKey.of(key, window.start(), 0);
    }

    @Override
    void putRow(Row<K, V> row, byte[] windowKey) {
        Binding<K, V> binding = binding();
        if (supplier.retainDuplicates()) {
            putRow(row, layout().spec().form().timeOf(windowKey));
        } else {
            put(binding, header(binding), windowKey, row);
        }
    }

    private void putRow(Row<K, V> row, long windowStartTimestamp) {
        Binding<K, V> binding = binding();
        if (windowStartTimestamp < 0) {
            Strictness.byDefault()
                    .reject(new IllegalArgumentException(
                            "store " + name() + ": a window cannot start before the epoch: " + windowStartTimestamp
                                    + ", so it is not stored"));
            return;
        }
        WindowHeader header = header(binding);
        if (supplier.retainDuplicates() && !row.exists()) {
            skipSequence(binding, header);
            return;
        }
        int sequence = supplier.retainDuplicates() ? header.nextSequence() : 0;
        boolean isTaken = put(binding, header, WindowKey.of(row.keyBytes().get(), windowStartTimestamp, sequence), row);
        if (!isTaken && supplier.retainDuplicates()) {
            skipSequence(binding, header);
        }
    }

    /** Uses up a sequence number for a dropped value, so that later changelog keys match those of Kafka Streams. */
    private void skipSequence(Binding<K, V> binding, WindowHeader header) {
        binding.bytes()
                .put(
                        WindowHeader.KEY,
                        header.withSequence(header.nextSequence()).toBytes());
    }

    @Override
    public @Nullable S fetch(K key, long time) {
        Binding<K, V> binding = binding();
        byte[] stored = find(binding, WindowKey.of(keyBytes(binding, key), time, 0));
        return binding.serdes().read(stored, shape);
    }

    @Override
    public WindowStoreIterator<S> fetch(K key, long timeFrom, long timeTo) {
        return ofKey(key, timeFrom, timeTo, true);
    }

    @Override
    public WindowStoreIterator<S> backwardFetch(K key, long timeFrom, long timeTo) {
        return ofKey(key, timeFrom, timeTo, false);
    }

    private WindowStoreIterator<S> ofKey(K key, long timeFrom, long timeTo, boolean forward) {
        Binding<K, V> binding = binding();
        byte[] keyBytes = keyBytes(binding, key);
        readsWindows(binding, new Keys(keyBytes, keyBytes), timeFrom, timeTo, _ -> true);
        Times times = times(binding, timeFrom, timeTo);
        return new WindowEntries.OfKey<>(
                name(),
                scan(binding, keyBytes, times, forward),
                stored -> times.contain(layout().timeOf(stored)) && layout().hasKey(stored, keyBytes),
                (stored, _) -> layout().timeOf(stored),
                stored -> binding.serdes().read(stored, shape));
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> fetch(@Nullable K keyFrom, @Nullable K keyTo, long timeFrom, long timeTo) {
        return ofKeys(keyFrom, keyTo, timeFrom, timeTo, true);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> backwardFetch(
            @Nullable K keyFrom, @Nullable K keyTo, long timeFrom, long timeTo) {
        return ofKeys(keyFrom, keyTo, timeFrom, timeTo, false);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> fetchAll(long timeFrom, long timeTo) {
        return ofKeys(null, null, timeFrom, timeTo, true);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> backwardFetchAll(long timeFrom, long timeTo) {
        return ofKeys(null, null, timeFrom, timeTo, false);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> all() {
        return ofKeys(null, null, 0, Long.MAX_VALUE, true);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> backwardAll() {
        return ofKeys(null, null, 0, Long.MAX_VALUE, false);
    }

    private KeyValueIterator<Windowed<K>, S> ofKeys(
            @Nullable K keyFrom, @Nullable K keyTo, long timeFrom, long timeTo, boolean forward) {
        Binding<K, V> binding = binding();
        Keys keys = keys(binding, keyFrom, keyTo);
        readsWindows(binding, keys, timeFrom, timeTo, _ -> true);
        Times times = times(binding, timeFrom, timeTo);
        return new WindowEntries<>(
                name(),
                scan(binding, keys, times, forward),
                stored -> times.contain(layout().timeOf(stored)) && keys.contain(layout().keyOf(stored)),
                (stored, value) -> windowed(binding, stored, value),
                stored -> binding.serdes().read(stored, shape));
    }

    @Override
    Windowed<K> windowed(Binding<K, V> binding, Bytes stored, byte[] value) {
        return new Windowed<>(
                readKey(binding, stored, value), TimeWindow.ofSize(layout().timeOf(stored), supplier.windowSize()));
    }

    @Override
    public boolean persistent() {
        return SuppliedStorage.isPersistent(spec, spec.supplier());
    }

    static final class Plain<K, V> extends TypedWindowStore<K, V, V> {
        Plain(WindowStoreSpec<K, V> spec) {
            super(spec, new ValueShape.Bare<>());
        }
    }

    /** A timestamped store, or a view of a store with headers that omits them. */
    static final class Timestamped<K, V> extends TypedWindowStore<K, V, ValueAndTimestamp<V>>
            implements TimestampedWindowStore<K, V> {

        Timestamped(WindowStoreSpec<K, V> spec) {
            super(spec, new ValueShape.Timestamped<>());
        }
    }

    /** Keeps values with timestamps and headers (KIP-1271). */
    static final class WithHeaders<K, V> extends TypedWindowStore<K, V, ValueTimestampHeaders<V>>
            implements TimestampedWindowStoreWithHeaders<K, V>, KeepsHeaders {
        private final WindowStoreSpec<K, V> spec;

        WithHeaders(WindowStoreSpec<K, V> spec) {
            super(spec, new ValueShape.WithHeaders<>());
            this.spec = spec;
        }

        @Override
        public StateStore withoutHeaders() {
            return viewWithoutHeaders(() -> new Timestamped<>(spec));
        }
    }
}
