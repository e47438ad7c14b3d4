package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/** Wraps a built-in store supplier to mark it as storing headers. */
public sealed interface BuiltInHeadersStore extends HeadersBytesStoreSupplier {

    /** Removes the headers wrapper from a supplier, if present. Store builders track the format themselves. */
    static KeyValueBytesStoreSupplier store(KeyValueBytesStoreSupplier supplier) {
        return supplier instanceof KeyValue keeping ? keeping.store : supplier;
    }

    /** Removes the headers wrapper from a window store supplier, if present. */
    static WindowBytesStoreSupplier store(WindowBytesStoreSupplier supplier) {
        return supplier instanceof Window keeping ? keeping.store : supplier;
    }

    /** Removes the headers wrapper from a session store supplier, if present. */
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
