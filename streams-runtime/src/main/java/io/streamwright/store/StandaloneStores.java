package io.streamwright.store;

import com.google.common.reflect.Reflection;
import io.streamwright.DslStoreFormat;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.SessionStoreWithHeaders;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.VersionedBytesStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.BufferStoreSpec;
import io.streamwright.state.spec.BuiltInLruStore;
import io.streamwright.state.spec.BuiltInSessionStore;
import io.streamwright.state.spec.BuiltInVersionedStore;
import io.streamwright.state.spec.BuiltInWindowStore;
import io.streamwright.state.spec.KeyValueStoreSpec;
import io.streamwright.state.spec.RecordBufferSpec;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.state.spec.StoreProvider;
import io.streamwright.state.spec.VersionedStoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;
import io.streamwright.store.records.WaitingRecords;
import io.streamwright.store.versioned.VersionedBytes;
import io.streamwright.store.versioned.VersionedStore;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.store.view.StoreIterator;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Creates stores for use outside a task, as in users' unit tests. They are opened by {@code init} and committed by
 * {@code commit} and {@code close}.
 */
public final class StandaloneStores implements StoreProvider {

    /**
     * The placeholder timestamp of writes to a standalone store. Only changelog records need a real one, and these
     * stores have no changelog.
     */
    private static final long UNKNOWN_TIMESTAMP = -1;

    /** Creates the provider; called by {@link java.util.ServiceLoader}. */
    public StandaloneStores() {}

    @Override
    public <K, V> KeyValueStore<K, V> keyValueStore(KeyValueStoreSpec<K, V> spec) {
        return alone(
                new TypedKeyValueStore.Plain<>(spec),
                Stores.keyValueStoreBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public <K, V> TimestampedKeyValueStore<K, V> timestampedKeyValueStore(KeyValueStoreSpec<K, V> spec) {
        return alone(
                new TypedKeyValueStore.Timestamped<>(spec),
                Stores.timestampedKeyValueStoreBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public <K, V> TimestampedKeyValueStoreWithHeaders<K, V> timestampedKeyValueStoreWithHeaders(
            KeyValueStoreSpec<K, V> spec) {
        return alone(
                new TypedKeyValueStore.WithHeaders<>(spec),
                Stores.timestampedKeyValueStoreWithHeadersBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public KeyValueStore<Bytes, byte[]> bytesStore(String name, StoreLocation location) {
        KeyValueBytesStoreSupplier supplier = location == StoreLocation.PERSISTENT
                ? Stores.persistentKeyValueStore(name)
                : Stores.inMemoryKeyValueStore(name);
        return keyValueStore(KeyValueStoreSpec.of(supplier, Serdes.Bytes(), Serdes.ByteArray(), DslStoreFormat.PLAIN));
    }

    @Override
    public KeyValueStore<Bytes, byte[]> lruBytesStore(BuiltInLruStore supplier) {
        return keyValueStore(KeyValueStoreSpec.of(supplier, Serdes.Bytes(), Serdes.ByteArray(), DslStoreFormat.PLAIN));
    }

    @Override
    public <K, V> WindowStore<K, V> windowStore(WindowStoreSpec<K, V> spec) {
        return alone(
                new TypedWindowStore.Plain<>(spec),
                Stores.windowStoreBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public <K, V> TimestampedWindowStore<K, V> timestampedWindowStore(WindowStoreSpec<K, V> spec) {
        return alone(
                new TypedWindowStore.Timestamped<>(spec),
                Stores.timestampedWindowStoreBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public <K, V> TimestampedWindowStoreWithHeaders<K, V> timestampedWindowStoreWithHeaders(
            WindowStoreSpec<K, V> spec) {
        return alone(
                new TypedWindowStore.WithHeaders<>(spec),
                Stores.timestampedWindowStoreWithHeadersBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public WindowStore<Bytes, byte[]> windowBytesStore(BuiltInWindowStore supplier) {
        return windowStore(WindowStoreSpec.of(supplier, Serdes.Bytes(), Serdes.ByteArray(), DslStoreFormat.PLAIN));
    }

    @Override
    public <K, V> SessionStore<K, V> sessionStore(SessionStoreSpec<K, V> spec) {
        return alone(
                new TypedSessionStore.Plain<>(spec),
                Stores.sessionStoreBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public <K, V> SessionStoreWithHeaders<K, V> sessionStoreWithHeaders(SessionStoreSpec<K, V> spec) {
        return alone(
                new TypedSessionStore.WithHeaders<>(spec),
                Stores.sessionStoreWithHeadersBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public SessionStore<Bytes, byte[]> sessionBytesStore(BuiltInSessionStore supplier) {
        return sessionStore(SessionStoreSpec.of(supplier, Serdes.Bytes(), Serdes.ByteArray(), DslStoreFormat.PLAIN));
    }

    @Override
    public <K, V> StateStore buffer(BufferStoreSpec<K, V> spec) {
        return alone(new SuppressionBuffer<>(spec), spec.withoutChangelog().builder());
    }

    @Override
    public <K, V> VersionedKeyValueStore<K, V> versionedStore(VersionedStoreSpec<K, V> spec) {
        return alone(
                new VersionedStore<>(spec),
                Stores.versionedKeyValueStoreBuilder(spec.supplier(), spec.keySerde(), spec.valueSerde()));
    }

    @Override
    public VersionedBytesStore versionedBytesStore(BuiltInVersionedStore supplier) {
        return new VersionedBytes(versionedStore(VersionedStoreSpec.of(supplier, Serdes.Bytes(), Serdes.ByteArray())));
    }

    @Override
    public StateStore recordBuffer(RecordBufferSpec<?, ?> spec) {
        return alone(new WaitingRecords<>(spec), spec.withoutChangelog().builder());
    }

    private static <T extends TypedStore<?, ?>> T alone(T store, StoreBuilder<?> builder) {
        store.standAlone(new OwnStorage(builder.withLoggingDisabled()));
        return store;
    }

    /** Holds one store, without a changelog, in a directory of its own. Its monitor guards all access to the entries. */
    private static final class OwnStorage implements TypedStore.Standalone {
        private final StoreBuilder<?> builder;
        private @Nullable TaskStores stores;

        OwnStorage(StoreBuilder<?> builder) {
            this.builder = builder;
        }

        @Override
        public StoreBytes open(StateStoreContext context) {
            stores = TaskStores.openAlone(new TaskStoresOptions(
                    context.taskId(),
                    context.stateDir().toPath().resolve(builder.name()),
                    List.of(new TaskStore(builder, Optional.empty(), false)),
                    () -> UNKNOWN_TIMESTAMP,
                    context,
                    0));
            return locked(StoreBytes.class, stores.bytes(builder.name()));
        }

        /** Tests share a store among threads, which the stores of Kafka Streams allow. */
        private <T> T locked(Class<T> type, T target) {
            return Reflection.newProxy(type, (_, method, arguments) -> {
                synchronized (this) {
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof StoreIterator entries ? locked(StoreIterator.class, entries) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                }
            });
        }

        @Override
        public synchronized void commit() {
            TaskStores opened = Objects.requireNonNull(stores);
            opened.writeChanges((_, _, _, _, _) -> {});
            opened.seal();
            opened.commit(Map.of());
        }

        @Override
        public synchronized void close() {
            Objects.requireNonNull(stores).close();
        }
    }
}
