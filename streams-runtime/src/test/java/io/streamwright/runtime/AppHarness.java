package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A log, in memory by default, with helpers to run applications on it. */
public final class AppHarness implements AutoCloseable {
    public static final Duration LONG = Duration.ofSeconds(30);

    /** A value for {@code dsl.store.suppliers.class}. */
    public static final String IN_MEMORY = InMemoryDslStoreSuppliers.class.getName();

    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final String address;
    private final LogProvider provider;
    private final EngineLog log;
    private final Path stateDirectory;
    private int writers;

    public AppHarness(Path stateDirectory) {
        this(stateDirectory, LogProviders.installed());
    }

    /** With a log of the test's choice. */
    public AppHarness(Path stateDirectory, LogProvider provider) {
        this(stateDirectory, provider, "memory:app-harness-" + NUMBER.incrementAndGet());
    }

    /** With a log at a place of the test's choice. */
    public AppHarness(Path stateDirectory, LogProvider provider, String address) {
        this.stateDirectory = stateDirectory;
        this.provider = provider;
        this.address = address;
        this.log = provider.open(address, Map.of());
    }

    public EngineLog log() {
        return log;
    }

    public String address() {
        return address;
    }

    public void createTopic(String name, int partitions) {
        log.topics().create(new TopicSpec(name, partitions, Map.of()));
    }

    /** Writes and commits; record n has timestamp n. */
    public void write(String topic, String... keysAndValues) {
        try (TopicWriter<String, String> writer =
                TopicWriter.open(log, topic, new StringSerializer(), new StringSerializer(), nextWriter())) {
            for (int index = 0; index < keysAndValues.length; index += 2) {
                writer.write(keysAndValues[index], keysAndValues[index + 1], index / 2);
            }
            writer.commit();
        }
    }

    /** Writes and commits records with timestamps of their own; key and value may be null. */
    public void write(String topic, List<ProducerRecord<String, String>> records) {
        try (TopicWriter<String, String> writer =
                TopicWriter.open(log, topic, new StringSerializer(), new StringSerializer(), nextWriter())) {
            records.forEach(record -> writer.write(record.key(), record.value(), record.timestamp()));
            writer.commit();
        }
    }

    private String nextWriter() {
        writers++;
        return "harness-" + writers;
    }

    public List<String> read(String topic) {
        return read(topic, new StringDeserializer()).stream()
                .map(record -> record.key() + "=" + record.value() + "@" + record.timestamp())
                .toList();
    }

    public <V> List<ConsumerRecord<String, V>> read(String topic, Deserializer<V> values) {
        List<ConsumerRecord<String, V>> records = new ArrayList<>();
        try (TopicReader<String, V> reader = TopicReader.open(log, topic, new StringDeserializer(), values)) {
            reader.readAll().forEach(records::add);
        }
        return records;
    }

    public List<ConsumerRecord<byte[], byte[]>> readBytes(String topic) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (TopicReader<byte[], byte[]> reader =
                TopicReader.open(log, topic, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            reader.readAll().forEach(records::add);
        }
        return records;
    }

    public Properties settings(String... more) {
        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, "app");
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, address);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, stateDirectory.toString());
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, "20");
        // JMX registers a bean again for each of its metrics, which costs more than the work of most tests.
        settings.put(StreamsConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        for (int index = 0; index < more.length; index += 2) {
            settings.put(more[index], more[index + 1]);
        }
        return settings;
    }

    /** Returns an application on this log. */
    public StreamsApp app(Topology topology, Properties settings) {
        return new StreamsApp(topology, settings, provider);
    }

    /** Runs an application until it has processed everything, and closes it. */
    public void runToEnd(Topology topology, String... moreSettings) throws InterruptedException {
        try (StreamsApp app = app(topology, settings(moreSettings))) {
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }
    }

    /** Returns an application's failure once it has stopped. */
    public static Throwable awaitFailure(StreamsApp app) {
        await().atMost(LONG).until(app::state, State.ERROR::equals);
        return app.failure().orElseThrow();
    }

    /** Returns a tool for savepoints that runs a check before each change of the log, from its first commit on. */
    public Savepoints toolThatChecks(Runnable check) {
        var hasBegun = new AtomicBoolean();
        Proxies.Interceptor checking = (method, arguments, call) -> {
            hasBegun.compareAndSet(false, method.equals("commit"));
            if (hasBegun.get()
                    && Set.of("create", "createIfMissing", "growTo", "delete", "deleteRecordsBefore", "commit")
                            .contains(method)) {
                check.run();
            }
            return call.get();
        };
        return Savepoints.of(settings(), (address, config) -> {
            return Proxies.around(
                    EngineLog.class, LogProviders.open(address, config), (method, arguments, call) -> switch (method) {
                        case "topics" -> Proxies.around(LogAdmin.class, (LogAdmin) call.get(), checking);
                        case "openWriter" ->
                            Proxies.around(TransactionalWriter.class, (TransactionalWriter) call.get(), checking);
                        default -> call.get();
                    });
        });
    }

    @Override
    public void close() {
        log.close();
    }
}
