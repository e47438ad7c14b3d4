package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application with a unique id on state directories that a test names. */
public abstract class RestoreFixture {
    protected static final String STORE = "rows";

    protected final String id = "restore-" + UUID.randomUUID();
    protected final String input = id + "-in";
    protected final TopicPartition changelog = new TopicPartition(id + "-" + STORE + "-changelog", 0);

    @TempDir
    protected Path directory;

    protected AppHarness harness;

    /** Replaces the log, and creates the input topic. */
    protected void connect(String address) {
        closeLog();
        harness = new AppHarness(directory, LogProviders.installed(), address);
        harness.createTopic(input, 1);
    }

    protected void connect(LogKind log) {
        connect(log == LogKind.KAFKA ? KafkaBroker.shared().address() : "embedded:" + directory.resolve("log"));
    }

    @AfterEach
    void closeLog() {
        if (harness != null) {
            harness.close();
            harness = null;
        }
    }

    protected Admin admin() {
        return Admin.create(Map.<String, Object>of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, harness.address()));
    }

    protected Topology sum() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .groupByKey()
                .reduce(
                        (sum, next) -> Long.toString(Long.parseLong(sum) + Long.parseLong(next)),
                        Materialized.as(STORE));
        return builder.build();
    }

    protected Topology globalTable(String topic) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.globalTable(topic, Materialized.as(STORE));
        return builder.build();
    }

    protected void writeOnes(int count) {
        harness.write(input, Collections.nCopies(count, new ProducerRecord<>(input, 0, 0L, "a", "1")));
    }

    /** Appends until the writer has sent a batch. */
    protected void leaveTransactionOpen(TransactionalWriter writer, TopicPartition partition) {
        LogAdmin topics = harness.log().topics();
        Map<TopicPartition, Long> before = topics.stableOffsets(Set.of(partition));
        writer.begin();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(AppHarness.LONG)
                .until(() -> {
                    writer.append(partition, 0, new byte[] {'a'}, new byte[300_000], LogRecord.NO_HEADERS);
                    return !topics.endOffsets(Set.of(partition)).equals(before);
                });
    }

    protected Properties settings(String disk, String... more) {
        Properties settings = harness.settings(more);
        settings.replace(StreamsConfig.APPLICATION_ID_CONFIG, "app", id);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.resolve(disk).toString());
        return settings;
    }

    protected StreamsApp app(Topology topology, String disk, String... more) {
        return harness.app(topology, settings(disk, more));
    }

    /** Processes all input, closes the application and returns the store's rows. */
    protected Map<String, String> run(Topology topology, String disk, String... more) throws InterruptedException {
        try (StreamsApp app = app(topology, disk, more)) {
            app.start();
            return rows(app, STORE);
        }
    }

    protected static Map<String, String> rows(StreamsApp app, String store) throws InterruptedException {
        awaitCaughtUp(app);
        Map<String, String> rows = new TreeMap<>();
        try (var all = store(app, store).all()) {
            all.forEachRemaining(row -> rows.put(row.key, row.value));
        }
        return rows;
    }

    protected static void awaitCaughtUp(StreamsApp app) throws InterruptedException {
        assertThat(app.awaitCaughtUp(AppHarness.LONG.multipliedBy(2)))
                .as(() -> app.state() + " " + app.failure())
                .isTrue();
    }

    protected static ReadOnlyKeyValueStore<String, String> store(StreamsApp app, String name) {
        return app.store(
                StoreQueryParameters.fromNameAndType(name, QueryableStoreTypes.<String, String>keyValueStore()));
    }

    protected enum LogKind {
        EMBEDDED,
        KAFKA
    }
}
