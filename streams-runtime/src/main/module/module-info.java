/** The engine, both logs and the test driver. */
module io.streamwright.runtime {
    requires transitive io.streamwright;
    requires com.google.common;
    requires org.slf4j;
    requires java.management;
    requires jdk.management;
    requires static micrometer.core;
    requires static org.jspecify;

    exports io.streamwright.drain;
    exports io.streamwright.log;
    exports io.streamwright.mend;
    exports io.streamwright.micrometer;
    exports io.streamwright.replay;
    exports io.streamwright.reset;
    exports io.streamwright.savepoint;
    exports io.streamwright.shadow;
    exports io.streamwright.runtime;
    exports io.streamwright.testing;
    exports io.streamwright.log.client to
            io.streamwright.inspector;
    exports io.streamwright.runtime.inspection to
            io.streamwright.inspector;
    exports io.streamwright.store.snapshot to
            io.streamwright.s3;
    exports io.streamwright.log.kafka to
            kafka.clients; // the consumer instantiates the group assignor

    uses io.streamwright.log.client.LogKind;
    uses io.streamwright.runtime.inspection.Inspector.Provider;
    uses io.streamwright.store.committed.PersistentStorageProvider;
    uses io.streamwright.store.snapshot.Bucket.Provider;
    uses io.streamwright.topology.Tracer.Provider;

    provides io.streamwright.log.client.LogKind with
            io.streamwright.log.embedded.EmbeddedLogProvider,
            io.streamwright.log.kafka.KafkaLogProvider;
    provides io.streamwright.state.spec.StoreProvider with
            io.streamwright.store.StandaloneStores;
    provides io.streamwright.store.committed.PersistentStorageProvider with
            io.streamwright.store.rocksdb.RocksDbStorageProvider;
}
