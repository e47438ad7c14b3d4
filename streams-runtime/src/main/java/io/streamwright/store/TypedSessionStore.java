package io.streamwright.store;

import com.google.common.math.LongMath;
import io.streamwright.DslStoreFormat;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.metrics.SampledTimer;
import io.streamwright.processor.StateStore;
import io.streamwright.state.AggregationWithHeaders;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.SessionBytesStoreSupplier;
import io.streamwright.state.SessionStore;
import io.streamwright.state.SessionStoreWithHeaders;
import io.streamwright.state.spec.KeepsHeaders;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.store.committed.SuppliedStorage;
import io.streamwright.store.view.StoreIterator;
import io.streamwright.store.window.SessionKey;
import io.streamwright.store.window.WindowHeader;
import io.streamwright.store.window.WindowsSpec;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The session store that processors use.
 *
 * <p>Confined to the task's thread.
 *
 * @param <V> the value type without headers
 * @param <S> the value type of the public store interface
 */
abstract class TypedSessionStore<K, V, S> extends TypedWindows<K, V> implements SessionStore<K, S> {
    private final SessionStoreSpec<K, V> spec;
    private final ValueShape<V, S> shape;
    private final SessionBytesStoreSupplier supplier;

    TypedSessionStore(SessionStoreSpec<K, V> spec, ValueShape<V, S> shape) {
        super(spec, WindowsSpec.of(spec));
        this.spec = spec;
        this.shape = shape;
        this.supplier = spec.supplier();
    }

    static <K, V> TypedSessionStore<K, V, ?> of(SessionStoreSpec<K, V> spec) {
        return spec.format() == DslStoreFormat.HEADERS ? new WithHeaders<>(spec) : new Plain<>(spec);
    }

    @Override
    protected TypedStore<K, V> unopenedCopy() {
        return of(spec);
    }

    /** Returns the highest session end written, including deleted sessions. A session end is a record timestamp. */
    @Override
    public long streamTimeMs() {
        return header(binding()).observedMs();
    }

    @Override
    public void put(Windowed<K> sessionKey, @Nullable S aggregate) {
        Binding<K, V> binding = binding();
        long start = binding.meter().put().start();
        set(sessionKey, aggregate);
        binding.putDone(start);
    }

    private void set(Windowed<K> sessionKey, @Nullable S aggregate) {
        Window session =
                Objects.requireNonNull(sessionKey, "session cannot be null").window();
        Row<K, V> row = binding().row(sessionKey.key(), aggregate, shape);
        change(sessionKey, row, session.end());
    }

    @Override
    byte[] windowKey(byte[] key, Window session) {
        return SessionKey.of(key, session.start(), session.end());
    }

    @Override
    void putRow(Row<K, V> row, byte[] sessionKey) {
        Binding<K, V> binding = binding();
        put(binding, header(binding), sessionKey, row);
    }

    @Override
    public void remove(Windowed<K> sessionKey) {
        SampledTimer timer = binding().meter().delete();
        long start = timer.start();
        set(sessionKey, null);
        timer.stop(start);
    }

    @Override
    public @Nullable S fetchSession(K key, long sessionStartTime, long sessionEndTime) {
        Binding<K, V> binding = binding();
        byte[] stored = find(binding, SessionKey.of(keyBytes(binding, key), sessionStartTime, sessionEndTime));
        return binding.serdes().read(stored, shape);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> findSessions(
            K key, long earliestSessionEndTime, long latestSessionStartTime) {
        return ofKey(key, earliestSessionEndTime, latestSessionStartTime, true);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> backwardFindSessions(
            K key, long earliestSessionEndTime, long latestSessionStartTime) {
        return ofKey(key, earliestSessionEndTime, latestSessionStartTime, false);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> fetch(K key) {
        return ofKey(key, 0, Long.MAX_VALUE, true);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> backwardFetch(K key) {
        return ofKey(key, 0, Long.MAX_VALUE, false);
    }

    private KeyValueIterator<Windowed<K>, S> ofKey(K key, long earliestEndMs, long latestStartMs, boolean forward) {
        Binding<K, V> binding = binding();
        byte[] keyBytes = keyBytes(binding, key);
        readsSessions(binding, new Keys(keyBytes, keyBytes), earliestEndMs, latestStartMs);
        Times ends = times(binding, earliestEndMs, latestEndMs(binding, latestStartMs));
        return entries(
                binding,
                scan(binding, keyBytes, ends, forward),
                stored -> ends.contain(layout().timeOf(stored))
                        && SessionKey.startOf(stored.get()) <= latestStartMs
                        && layout().hasKey(stored, keyBytes));
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> findSessions(
            @Nullable K keyFrom, @Nullable K keyTo, long earliestSessionEndTime, long latestSessionStartTime) {
        return ofKeys(keyFrom, keyTo, earliestSessionEndTime, latestSessionStartTime, true);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> backwardFindSessions(
            @Nullable K keyFrom, @Nullable K keyTo, long earliestSessionEndTime, long latestSessionStartTime) {
        return ofKeys(keyFrom, keyTo, earliestSessionEndTime, latestSessionStartTime, false);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> fetch(@Nullable K keyFrom, @Nullable K keyTo) {
        return ofKeys(keyFrom, keyTo, 0, Long.MAX_VALUE, true);
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> backwardFetch(@Nullable K keyFrom, @Nullable K keyTo) {
        return ofKeys(keyFrom, keyTo, 0, Long.MAX_VALUE, false);
    }

    private KeyValueIterator<Windowed<K>, S> ofKeys(
            @Nullable K keyFrom, @Nullable K keyTo, long earliestEndMs, long latestStartMs, boolean forward) {
        Binding<K, V> binding = binding();
        Keys keys = keys(binding, keyFrom, keyTo);
        readsSessions(binding, keys, earliestEndMs, latestStartMs);
        Times ends = times(binding, earliestEndMs, latestEndMs(binding, latestStartMs));
        return entries(
                binding,
                scan(binding, keys, ends, forward),
                stored -> ends.contain(layout().timeOf(stored))
                        && SessionKey.startOf(stored.get()) <= latestStartMs
                        && keys.contain(layout().keyOf(stored)));
    }

    @Override
    public KeyValueIterator<Windowed<K>, S> findSessions(long earliestSessionEndTime, long latestSessionEndTime) {
        Binding<K, V> binding = binding();
        readsWindows(binding, new Keys(null, null), earliestSessionEndTime, latestSessionEndTime, _ -> true);
        Times ends = times(binding, earliestSessionEndTime, latestSessionEndTime);
        return entries(
                binding,
                scan(binding, new Keys(null, null), ends, true),
                stored -> ends.contain(layout().timeOf(stored)));
    }

    private void readsSessions(Binding<K, V> binding, Keys keys, long earliestEndMs, long latestStartMs) {
        readsWindows(
                binding,
                keys,
                earliestEndMs,
                Long.MAX_VALUE,
                stored -> SessionKey.startOf(stored.get()) <= latestStartMs);
    }

    /**
     * Returns an upper bound on the end time of sessions that start at or before {@code latestStartMs}, so that a
     * search need not scan all later sessions.
     *
     * <p>The bound uses the longest session written while the store keeps sessions beyond its retention period.
     * Sessions written before that end within one retention period of the oldest time kept.
     */
    private long latestEndMs(Binding<K, V> binding, long latestStartMs) {
        WindowHeader header = header(binding);
        return Math.max(
                LongMath.saturatedAdd(latestStartMs, header.longestMs()),
                LongMath.saturatedAdd(header.retainedFromMs(), supplier.retentionPeriod()));
    }

    private KeyValueIterator<Windowed<K>, S> entries(
            Binding<K, V> binding, List<StoreIterator> ranges, Predicate<Bytes> inside) {
        return new WindowEntries<>(
                name(),
                ranges,
                inside,
                (stored, value) -> windowed(binding, stored, value),
                stored -> binding.serdes().read(stored, shape));
    }

    @Override
    Windowed<K> windowed(Binding<K, V> binding, Bytes stored, byte[] value) {
        return new Windowed<>(
                readKey(binding, stored, value),
                new SessionWindow(SessionKey.startOf(stored.get()), layout().timeOf(stored)));
    }

    @Override
    public boolean persistent() {
        return SuppliedStorage.isPersistent(spec, spec.supplier());
    }

    /** A plain store, or a view of a store with headers that omits them. */
    static final class Plain<K, V> extends TypedSessionStore<K, V, V> {

        Plain(SessionStoreSpec<K, V> spec) {
            super(spec, new ValueShape.Bare<>());
        }
    }

    /** Keeps values with headers (KIP-1271). */
    static final class WithHeaders<K, V> extends TypedSessionStore<K, V, AggregationWithHeaders<V>>
            implements SessionStoreWithHeaders<K, V>, KeepsHeaders {
        private final SessionStoreSpec<K, V> spec;

        WithHeaders(SessionStoreSpec<K, V> spec) {
            super(spec, new ValueShape.Aggregation<>());
            this.spec = spec;
        }

        @Override
        public StateStore withoutHeaders() {
            return viewWithoutHeaders(() -> new Plain<>(spec));
        }
    }
}
