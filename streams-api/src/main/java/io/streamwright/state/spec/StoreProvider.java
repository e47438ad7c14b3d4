package io.streamwright.state.spec;

import io.streamwright.processor.StateStore;
import io.streamwright.settings.ClassLoading;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.SessionStoreWithHeaders;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.VersionedBytesStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import java.util.ServiceLoader;
import org.apache.kafka.common.utils.Bytes;

/** The factory for the built-in stores, loaded with {@link ServiceLoader}. Thread-safe. */
public interface StoreProvider {

    /** Creates a key-value store that keeps values without timestamps or headers. */
    <K, V> KeyValueStore<K, V> keyValueStore(KeyValueStoreSpec<K, V> spec);

    /** Creates a key-value store that keeps a timestamp with each value. */
    <K, V> TimestampedKeyValueStore<K, V> timestampedKeyValueStore(KeyValueStoreSpec<K, V> spec);

    /** Creates a key-value store that keeps a timestamp and record headers with each value. */
    <K, V> TimestampedKeyValueStoreWithHeaders<K, V> timestampedKeyValueStoreWithHeaders(KeyValueStoreSpec<K, V> spec);

    /** Creates a key-value bytes store. */
    KeyValueStore<Bytes, byte[]> bytesStore(String name, StoreLocation location);

    /** Creates a bytes store that evicts the least recently used entry. */
    KeyValueStore<Bytes, byte[]> lruBytesStore(BuiltInLruStore supplier);

    /** Creates a window store that keeps values without timestamps or headers. */
    <K, V> WindowStore<K, V> windowStore(WindowStoreSpec<K, V> spec);

    /** Creates a window store that keeps a timestamp with each value. */
    <K, V> TimestampedWindowStore<K, V> timestampedWindowStore(WindowStoreSpec<K, V> spec);

    /** Creates a window store that keeps a timestamp and record headers with each value. */
    <K, V> TimestampedWindowStoreWithHeaders<K, V> timestampedWindowStoreWithHeaders(WindowStoreSpec<K, V> spec);

    /** Creates a window bytes store. */
    WindowStore<Bytes, byte[]> windowBytesStore(BuiltInWindowStore supplier);

    /** Creates a suppression buffer for table updates. */
    <K, V> StateStore buffer(BufferStoreSpec<K, V> spec);

    /** Creates a versioned store. */
    <K, V> VersionedKeyValueStore<K, V> versionedStore(VersionedStoreSpec<K, V> spec);

    /** Creates a versioned bytes store. */
    VersionedBytesStore versionedBytesStore(BuiltInVersionedStore supplier);

    /** Creates the store in which a stream-table join buffers stream records during its grace period. */
    StateStore recordBuffer(RecordBufferSpec<?, ?> spec);

    /** Creates a session store. */
    <K, V> SessionStore<K, V> sessionStore(SessionStoreSpec<K, V> spec);

    /** Creates a session store that keeps record headers with each aggregate. */
    <K, V> SessionStoreWithHeaders<K, V> sessionStoreWithHeaders(SessionStoreSpec<K, V> spec);

    /** Creates a session bytes store. */
    SessionStore<Bytes, byte[]> sessionBytesStore(BuiltInSessionStore supplier);

    /**
     * Returns the provider on the class path.
     *
     * @throws IllegalStateException if there is none
     */
    static StoreProvider installed() {
        return ClassLoading.providers(
                        StoreProvider.class,
                        ServiceLoader.load(StoreProvider.class, StoreProvider.class.getClassLoader()),
                        "io.streamwright.store.StandaloneStores")
                .getFirst();
    }
}
