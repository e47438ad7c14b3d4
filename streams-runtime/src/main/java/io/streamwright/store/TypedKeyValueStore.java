package io.streamwright.store;

import io.streamwright.KeyValue;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.log.LogRecord;
import io.streamwright.log.embedded.coordinator.AddOutcome.Listed;
import io.streamwright.metrics.SampledTimer;
import io.streamwright.metrics.StoreMeter;
import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.spec.KeepsHeaders;
import io.streamwright.state.spec.KeyValueStoreSpec;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.SuppliedStorage;
import io.streamwright.store.view.StoreIterator;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.RowChange;
import io.streamwright.topology.RowsByTime;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import io.streamwright.topology.Unread;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store that processors use: a {@link TransactionalStore} with serdes.
 *
 * <p>The subclasses only bind a public store interface to its {@link ValueShape}.
 *
 * <p>Confined to the task's thread.
 *
 * @param <V> the value type without timestamp or headers
 * @param <S> the value type of the public store interface
 */
abstract class TypedKeyValueStore<K, V, S> extends TypedStore<K, V>
        implements KeyValueStore<K, S>, ListedKeys<K>, TableStore<K, V> {
    private final KeyValueStoreSpec<K, V> spec;
    private final ValueShape<V, S> shape;

    TypedKeyValueStore(KeyValueStoreSpec<K, V> spec, ValueShape<V, S> shape) {
        super(spec);
        this.spec = spec;
        this.shape = shape;
    }

    static <K, V> TypedKeyValueStore<K, V, ?> of(KeyValueStoreSpec<K, V> spec) {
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

    @Override
    public StoredRow<K, V> row(K key) {
        Binding<K, V> binding = binding();
        long start = binding.meter().get().start();
        Row<K, V> row = binding.keyRow(key);
        byte[] present = binding.bytes().get(row.keyBytes());
        binding.meter().get().stop(start);
        return row.holding(present);
    }

    @Override
    public StoredRow<K, V> write(K key, @Nullable V value, long timestamp, @Nullable StoredRow<K, V> previous) {
        Binding<K, V> binding = binding();
        long start = binding.meter().put().start();
        Row<K, V> row = binding.tableRow(key, value, timestamp, previous);
        put(row);
        binding.putDone(start);
        return row;
    }

    @Override
    public void put(K key, @Nullable S value) {
        Binding<K, V> binding = binding();
        long start = binding.meter().put().start();
        change(key, binding.row(key, value, shape), value);
        binding.putDone(start);
    }

    private void change(K key, Row<K, V> row, @Nullable S value) {
        Consumer<RowChange<?, ?>> watcher = watcher();
        if (watcher == null) {
            put(row);
            return;
        }
        Row<K, V> before = row.holding(binding().bytes().get(row.keyBytes()));
        put(row);
        watcher.accept(new RowChange<>(key, before, row, value == null ? -1 : shape.timestamp(value)));
    }

    private void put(Row<K, V> row) {
        binding().bytes().put(row.keyBytes(), row.stored(), row.headersOfDeletion());
    }

    private Bytes keyBytes(K key) {
        return binding().keyRow(key).keyBytes();
    }

    @Override
    public @Nullable S putIfAbsent(K key, @Nullable S value) {
        Binding<K, V> current = binding();
        current.bytes().requireWritable();
        long start = current.meter().putIfAbsent().start();
        Row<K, V> row = current.row(key, value, shape);
        byte[] present = current.bytes().get(row.keyBytes());
        if (present == null) {
            change(key, row, value);
        }
        current.meter().putIfAbsent().stop(start);
        return current.serdes().read(present, shape);
    }

    @Override
    public void putAll(List<KeyValue<K, S>> entries) {
        Binding<K, V> current = binding();
        long start = current.meter().putAll().start();
        for (KeyValue<K, S> entry : entries) {
            change(entry.key, current.row(entry.key, entry.value, shape), entry.value);
        }
        current.meter().putAll().stop(start);
    }

    @Override
    public @Nullable S delete(K key) {
        Binding<K, V> current = binding();
        long start = current.meter().delete().start();
        Row<K, V> row = current.keyRow(key);
        byte[] present = current.bytes().get(row.keyBytes());
        change(key, row, null);
        current.meter().delete().stop(start);
        return current.serdes().read(present, shape);
    }

    @Override
    public @Nullable S get(K key) {
        Binding<K, V> current = binding();
        long start = current.meter().get().start();
        byte[] present = current.bytes().get(keyBytes(key));
        current.meter().get().stop(start);
        return current.serdes().read(present, shape);
    }

    @Override
    public KeyValueIterator<K, S> range(@Nullable K from, @Nullable K to) {
        return iterate(between(from, to), true, StoreMeter::range);
    }

    @Override
    public KeyValueIterator<K, S> reverseRange(@Nullable K from, @Nullable K to) {
        return iterate(between(from, to), false, StoreMeter::range);
    }

    private KeyRange between(@Nullable K from, @Nullable K to) {
        return KeyRange.closed(from == null ? null : keyBytes(from), to == null ? null : keyBytes(to));
    }

    @Override
    public KeyValueIterator<K, S> all() {
        return iterate(KeyRange.ALL, true, StoreMeter::all);
    }

    @Override
    public KeyValueIterator<K, S> reverseAll() {
        return iterate(KeyRange.ALL, false, StoreMeter::all);
    }

    @Override
    public <PS extends Serializer<P>, P> KeyValueIterator<K, S> prefixScan(P prefix, PS prefixKeySerializer) {
        Objects.requireNonNull(prefix, "prefix cannot be null");
        Objects.requireNonNull(prefixKeySerializer, "prefixKeySerializer cannot be null");
        return iterate(
                KeyRange.ofPrefix(binding().serdes().prefix(prefix, prefixKeySerializer)),
                true,
                StoreMeter::prefixScan);
    }

    private KeyValueIterator<K, S> iterate(
            KeyRange range, boolean forward, Function<StoreMeter, SampledTimer> operation) {
        Binding<K, V> current = binding();
        SampledTimer timer = operation.apply(current.meter());
        long start = timer.start();
        StoreIterator entries = current.bytes().iterate(range, forward);
        timer.stop(start);
        return new TypedIterator(entries, current.serdes());
    }

    @Override
    public List<Listed<K>> keysFrom(Bytes position, int maxKeys, long maxBytes) {
        Binding<K, V> binding = binding();
        boolean isSorted = isBuiltIn();
        var first = new FirstRows(maxKeys, maxBytes);
        try (StoreIterator entries =
                binding.bytes().iterate(isSorted ? new KeyRange(position, null) : KeyRange.ALL, true)) {
            for (; entries.isValid() && !(isSorted && first.isFull()); entries.advance()) {
                if (entries.key().compareTo(position) >= 0) {
                    first.offer(entries.key(), entries.value());
                }
            }
        }
        return first.rows().entrySet().stream()
                .map(entry ->
                        listed(new Row<>(binding.serdes(), entry.getKey(), entry.getValue(), LogRecord.NO_HEADERS)))
                .toList();
    }

    private Listed<K> listed(Row<K, V> row) {
        return new Listed<>(
                row.keyBytes(),
                new Unread<>(
                        () -> new HeldResult(row.id(), row.id(), row.serializedValue(), Math.max(0, row.timestamp())),
                        row::key),
                Optional.of(row));
    }

    @Override
    public Bytes positionOf(K key) {
        return keyBytes(key);
    }

    @Override
    public boolean lists(K key) {
        return row(key).exists();
    }

    @Override
    public long approximateNumEntries() {
        return binding().bytes().approximateEntries();
    }

    @Override
    public boolean persistent() {
        return SuppliedStorage.isPersistent(spec, spec.supplier());
    }

    /** Deserializes entries. Confined to the store's thread. */
    private final class TypedIterator implements KeyValueIterator<K, S> {
        private final StoreIterator entries;
        private final StoreSerdes<K, V> serdes;

        TypedIterator(StoreIterator entries, StoreSerdes<K, V> serdes) {
            this.entries = entries;
            this.serdes = serdes;
        }

        @Override
        public boolean hasNext() {
            if (entries.isClosed()) {
                throw new InvalidStateStoreException(
                        "an iterator of store " + name() + " was used after it was closed");
            }
            return entries.isValid();
        }

        @Override
        @SuppressWarnings("NullAway") // As in get, the value is null if the deserializer returns null.
        public KeyValue<K, S> next() {
            K key = peekNextKey();
            S value = serdes.read(entries.value(), shape);
            entries.advance();
            return KeyValue.pair(key, value);
        }

        @Override
        public K peekNextKey() {
            if (!hasNext()) {
                throw new NoSuchElementException("no more entries in this range of store " + name());
            }

            return serdes.readKey(entries.key(), entries.value(), LogRecord.NO_HEADERS);
        }

        @Override
        public void close() {
            entries.close();
        }
    }

    static final class Plain<K, V> extends TypedKeyValueStore<K, V, V> {
        Plain(KeyValueStoreSpec<K, V> spec) {
            super(spec, new ValueShape.Bare<>());
        }
    }

    /** A timestamped store, or a view of a store with headers that omits them. */
    static final class Timestamped<K, V> extends TypedKeyValueStore<K, V, ValueAndTimestamp<V>>
            implements TimestampedKeyValueStore<K, V>, RowsByTime<K> {
        Timestamped(KeyValueStoreSpec<K, V> spec) {
            super(spec, new ValueShape.Timestamped<>());
        }

        @Override
        public List<K> keysNotAfter(long timeMs, int maxKeys) {
            Binding<K, V> binding = binding();
            if (!(binding.bytes() instanceof TimedRows rows)) {
                throw new IllegalStateException("store " + name() + " does not find rows by time");
            }
            return rows.keysNotAfter(timeMs, maxKeys).stream()
                    .map(key -> binding.serdes().readKey(key, rows.get(key), LogRecord.NO_HEADERS))
                    .toList();
        }
    }

    /** Keeps values with timestamps and headers (KIP-1271). */
    static final class WithHeaders<K, V> extends TypedKeyValueStore<K, V, ValueTimestampHeaders<V>>
            implements TimestampedKeyValueStoreWithHeaders<K, V>, KeepsHeaders {
        private final KeyValueStoreSpec<K, V> spec;

        WithHeaders(KeyValueStoreSpec<K, V> spec) {
            super(spec, new ValueShape.WithHeaders<>());
            this.spec = spec;
        }

        @Override
        public StateStore withoutHeaders() {
            return viewWithoutHeaders(() -> new Timestamped<>(spec));
        }
    }
}
