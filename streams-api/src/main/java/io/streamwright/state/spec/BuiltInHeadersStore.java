package io.streamwright.state.spec;

import io.streamwright.state.HeadersBytesStoreSupplier;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionBytesStoreSupplier;
import io.streamwright.state.SessionStore;
import io.streamwright.state.WindowBytesStoreSupplier;
import io.streamwright.state.WindowStore;
import org.apache.kafka.common.utils.Bytes;

/** Wraps a built-in store supplier to mark its store as keeping record headers with each value. */
public sealed interface BuiltInHeadersStore extends HeadersBytesStoreSupplier {

    /**
     * Returns the underlying supplier if {@code supplier} is a {@code BuiltInHeadersStore} wrapper, and otherwise
     * {@code supplier} itself. Store builders do not need the wrapper, because they track themselves whether headers
     * are stored.
     */
    static KeyValueBytesStoreSupplier store(KeyValueBytesStoreSupplier supplier) {
        return supplier instanceof KeyValue keeping ? keeping.store : supplier;
    }

    /**
     * Returns the underlying window store supplier if {@code supplier} is a {@code BuiltInHeadersStore} wrapper, and
     * otherwise {@code supplier} itself.
     */
    static WindowBytesStoreSupplier store(WindowBytesStoreSupplier supplier) {
        return supplier instanceof Window keeping ? keeping.store : supplier;
    }

    /**
     * Returns the underlying session store supplier if {@code supplier} is a {@code BuiltInHeadersStore} wrapper, and
     * otherwise {@code supplier} itself.
     */
    static SessionBytesStoreSupplier store(SessionBytesStoreSupplier supplier) {
        return supplier instanceof Session keeping ? keeping.store : supplier;
    }

    /** Supplies a key-value store with headers. */
    record KeyValue(BuiltInKeyValueStore store) implements BuiltInHeadersStore, KeyValueBytesStoreSupplier {
        @Override
        public String name() {
            return store.name();
        }

        @Override
        public KeyValueStore<Bytes, byte[]> get() {
            return store.get();
        }

        @Override
        public String metricsScope() {
            return store.metricsScope();
        }
    }

    /** Supplies a window store with headers. */
    record Window(BuiltInWindowStore store) implements BuiltInHeadersStore, WindowBytesStoreSupplier {
        @Override
        public String name() {
            return store.name();
        }

        @Override
        public WindowStore<Bytes, byte[]> get() {
            return store.get();
        }

        @Override
        public String metricsScope() {
            return store.metricsScope();
        }

        @Override
        public long segmentIntervalMs() {
            return store.segmentIntervalMs();
        }

        @Override
        public long windowSize() {
            return store.windowSize();
        }

        @Override
        public boolean retainDuplicates() {
            return store.retainDuplicates();
        }

        @Override
        public long retentionPeriod() {
            return store.retentionPeriod();
        }
    }

    /** Supplies a session store with headers. */
    record Session(BuiltInSessionStore store) implements BuiltInHeadersStore, SessionBytesStoreSupplier {
        @Override
        public String name() {
            return store.name();
        }

        @Override
        public SessionStore<Bytes, byte[]> get() {
            return store.get();
        }

        @Override
        public String metricsScope() {
            return store.metricsScope();
        }

        @Override
        public long segmentIntervalMs() {
            return store.segmentIntervalMs();
        }

        @Override
        public long retentionPeriod() {
            return store.retentionPeriod();
        }
    }
}
