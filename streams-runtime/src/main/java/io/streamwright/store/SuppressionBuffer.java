package io.streamwright.store;

import io.streamwright.log.LogRecord;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.Sampler;
import io.streamwright.metrics.Samples;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.state.BufferStoreSpec;
import io.streamwright.store.buffer.BufferFormat;
import io.streamwright.store.buffer.BufferedUpdate;
import io.streamwright.store.buffer.TimeOrder;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.store.view.StoreIterator;
import io.streamwright.topology.TimeOrderedBuffer;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The store in which {@code suppress()} buffers updates.
 *
 * <p>Updates are stored by key. An in-memory index orders them by time; it is corrected entry by entry on rollback and
 * rebuilt after a restore.
 *
 * <p>Confined to the task's thread.
 */
final class SuppressionBuffer<K, V> extends TypedStore<K, V>
        implements TimeOrderedBuffer<K, V>, TransactionalStore.Follower {
    private final BufferStoreSpec<K, V> spec;
    private final Sampler changes = new Sampler();
    private final Samples counts = new Samples();
    private final Samples sizes = new Samples();
    /** The index of the buffered updates by time, in eviction order; null until it is first needed. */
    private @Nullable TimeOrder order;

    SuppressionBuffer(BufferStoreSpec<K, V> spec) {
        super(spec);
        this.spec = spec;
    }

    @Override
    protected TypedStore<K, V> unopenedCopy() {
        return new SuppressionBuffer<>(spec);
    }

    @Override
    protected void opened(StoreBytes bytes) {
        order = null;
        if (bytes instanceof TransactionalStore transactions) {
            transactions.follow(this);
        }
    }

    void publishMetrics(MetricGroup state) {
        state.sampleWith(changes);
        state.avgAndMax("suppression-buffer-count", "number of buffered updates", counts);
        state.avgAndMax("suppression-buffer-size", "size of the buffered updates in bytes", sizes);
        state.everySecond(this::sampleSize);
    }

    private void sampleSize() {
        TimeOrder known = order;
        if (known != null) {
            counts.record(known.size());
            sizes.record((double) known.bytes());
        }
    }

    private TimeOrder order() {
        TimeOrder known = order;
        if (known == null) {
            known = new TimeOrder();
            try (StoreIterator updates = binding().bytes().iterate(BufferFormat.UPDATES, true)) {
                for (; updates.isValid(); updates.advance()) {
                    known.add(keyOf(updates.key()), BufferedUpdate.of(updates.value()));
                }
            }
            order = known;
        }
        return known;
    }

    private static Bytes keyOf(Bytes stored) {
        byte[] key = BufferFormat.key(stored);
        if (key == null) {
            throw new IllegalArgumentException("no buffered update has key " + stored);
        }
        return Bytes.wrap(key);
    }

    @Override
    public void rolledBack(Bytes stored, byte @Nullable [] dropped, byte @Nullable [] kept) {
        TimeOrder known = order;
        if (known == null || stored.equals(BufferFormat.CLOCK)) {
            return;
        }
        Bytes key = keyOf(stored);
        if (dropped != null) {
            known.remove(key, BufferedUpdate.of(dropped));
        }
        if (kept != null) {
            known.add(key, BufferedUpdate.of(kept));
        }
    }

    @Override
    public void restored() {
        order = null;
    }

    @Override
    public long streamTimeMs() {
        return BufferFormat.time(binding().bytes().get(BufferFormat.CLOCK));
    }

    @Override
    public void advance(long streamTimeMs) {
        if (streamTimeMs > streamTimeMs()) {
            binding().bytes().put(BufferFormat.CLOCK, BufferFormat.time(streamTimeMs));
        }
    }

    @Override
    public void put(long timeMs, Update<K, V> update) {
        Binding<K, V> binding = binding();
        Bytes key = binding.serdes().key(update.key());
        Bytes stored = BufferFormat.stored(key.get());
        byte[] old = valueBytes(binding, update.oldValue());
        byte[] now = valueBytes(binding, update.newValue());
        byte[] replaced = binding.bytes().get(stored);
        BufferedUpdate added;
        if (replaced == null) {
            added = new BufferedUpdate(timeMs, cause(update), old, old, now);
        } else {
            BufferedUpdate before = BufferedUpdate.of(replaced);
            added = new BufferedUpdate(before.timeMs(), cause(update), before.prior(), old, now);
        }
        order().add(key, added);
        binding.bytes().put(stored, added.toBytes());
        if (changes.next()) {
            sampleSize();
        }
    }

    private static <K, V> byte @Nullable [] valueBytes(Binding<K, V> binding, @Nullable V value) {
        return value == null ? null : binding.serdes().value(value);
    }

    private static <K, V> BufferedUpdate.Cause cause(Update<K, V> update) {
        Header[] headers = update.headers().toArray();
        if (update.origin().isEmpty()) {
            return new BufferedUpdate.Cause(update.timestamp(), "", -1, -1, headers);
        }
        RecordMetadata origin = update.origin().get();
        return new BufferedUpdate.Cause(
                update.timestamp(), origin.topic(), origin.partition(), origin.offset(), headers);
    }

    @Override
    public @Nullable Waiting<V> waiting(K key) {
        Binding<K, V> binding = binding();
        byte[] update = binding.bytes()
                .get(BufferFormat.stored(binding.serdes().key(key).get()));
        return update == null
                ? null
                : new Waiting<>(value(binding, BufferedUpdate.of(update).prior()));
    }

    @Override
    public long firstTimeMs() {
        return order().size() == 0 ? NOTHING_WAITS_MS : order().firstTimeMs();
    }

    @Override
    public Update<K, V> takeFirst() {
        Binding<K, V> binding = binding();
        if (order().size() == 0) {
            throw new NoSuchElementException("no update waits in store " + name());
        }
        Bytes key = order().firstKey();
        Bytes stored = BufferFormat.stored(key.get());
        byte[] bytes = binding.bytes().get(stored);
        if (bytes == null) {
            throw new IllegalStateException(
                    "store " + name() + " has no update of key " + key + ", which is in its order");
        }
        BufferedUpdate first = BufferedUpdate.of(bytes);
        Update<K, V> update = new Update<>(
                binding.serdes().readKey(key),
                value(binding, first.now()),
                value(binding, first.prior()),
                first.cause().timestamp(),
                new RecordHeaders(first.cause().headers()),
                origin(first.cause()));
        order().remove(key, first);
        binding.bytes().put(stored, null);
        return update;
    }

    private static <K, V> @Nullable V value(Binding<K, V> binding, byte @Nullable [] bytes) {
        return bytes == null ? null : binding.serdes().readValue(bytes);
    }

    private static Optional<RecordMetadata> origin(BufferedUpdate.Cause cause) {
        return cause.topic().isEmpty()
                ? Optional.empty()
                : Optional.of(new Origin(cause.topic(), cause.partition(), cause.offset()));
    }

    @Override
    public int records() {
        return order().size();
    }

    @Override
    public long bytes() {
        return order().bytes();
    }

    @Override
    public boolean persistent() {
        return false;
    }

    /** The input record that caused an update. */
    private record Origin(String topic, int partition, long offset) implements RecordMetadata {}

    /**
     * Converts buffered updates and stream time to and from changelog records.
     *
     * @param store the store's name, for messages
     */
    record Keys(String store) implements StoreKeys {

        @Override
        public @Nullable Logged toChangelog(Overlay.Write write, ValueLayout values) {
            byte[] key = BufferFormat.key(Bytes.wrap(write.key()));
            return key == null ? null : Logged.of(key, write, values);
        }

        @Override
        public Function<Overlay.Write, Header[]> headers(TransactionalStore bytes, ValueLayout values) {
            Overlay.Write latest = bytes.open().latest();
            long timeMs = BufferFormat.time(bytes.get(BufferFormat.CLOCK));
            return write -> BufferFormat.headers(write.value(), write == latest, timeMs);
        }

        @Override
        public Optional<KeyRange> expiredRange(TransactionalStore bytes) {
            return Optional.empty();
        }

        @Override
        public StoreUpdate restoring(
                TransactionalStore bytes, List<LogRecord> records, ValueLayout values, StoreUpdate update) {
            return new StoreUpdate(update.store(), update.position(), receiver -> {
                long before = BufferFormat.time(bytes.committedValue(BufferFormat.CLOCK));
                long reached = before;
                for (LogRecord record : records) {
                    byte[] key = record.key();
                    if (key != null) {
                        BufferFormat.check(store, record);
                        reached = Math.max(reached, BufferFormat.timeOf(record));
                        receiver.accept(BufferFormat.stored(key), record.value());
                    }
                }
                if (reached > before) {
                    receiver.accept(BufferFormat.CLOCK, BufferFormat.time(reached));
                }
            });
        }
    }
}
