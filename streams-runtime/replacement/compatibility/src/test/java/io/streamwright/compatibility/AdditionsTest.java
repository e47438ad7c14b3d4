package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Reducer;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Streamwright adds, under the names of Kafka Streams. Both sets of names are on the class path. */
final class AdditionsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Properties settings = new Properties();
    private String address;

    @BeforeEach
    void createTopics(@TempDir Path directory) {
        address = "embedded:" + directory.resolve("log");
        settings.put("application.id", "counter");
        settings.put("client.id", "counter");
        settings.put("bootstrap.servers", address);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        try (LogClient log = Logs.open(address, Map.of())) {
            log.topics().createIfMissing(new TopicSpec("in", 2, Map.of()));
            log.topics().createIfMissing(new TopicSpec("out", 1, Map.of()));
        }
    }

    private static Topology countValues() {
        var builder = new StreamsBuilder();
        builder.stream("in").groupBy((key, value) -> value).count().toStream().to("out");
        return builder.build();
    }

    /** Calls a method that the tests cannot name, because they are compiled against Kafka Streams. */
    private static Object addition(KafkaStreams streams, String method, Object... arguments) throws Exception {
        Class<?>[] types = Arrays.stream(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        return KafkaStreams.class.getMethod(method, types).invoke(streams, arguments);
    }

    private void write(String value) {
        try (var writer = TopicWriter.open(address, "in", new StringSerializer(), new StringSerializer())) {
            writer.write(null, value);
        }
    }

    /** Counts one more record under Streamwright's names, and returns the names of the metrics. */
    private Set<String> countAsStreamwright() throws InterruptedException {
        var builder = new io.streamwright.StreamsBuilder();
        builder.stream("in").groupBy((key, value) -> value).count().toStream().to("out");
        try (var app = new StreamsApp(builder.build(), settings)) {
            app.start();
            write("a");
            assertThat(app.awaitCaughtUp(PATIENCE)).isTrue();
            return names(app.metrics().keySet());
        }
    }

    private static Set<String> names(Set<MetricName> metrics) {
        return metrics.stream()
                .map(name ->
                        name.group() + " " + name.name() + " " + name.tags().keySet())
                .collect(Collectors.toSet());
    }

    @Test
    void embeddedLogAndState_continueUnderTheOtherNames() throws Exception {
        Set<String> metrics = countAsStreamwright();
        try (var streams = new KafkaStreams(countValues(), settings)) {
            streams.start();
            write("a"); // through the socket of the relocated log
            assertThat(addition(streams, "awaitCaughtUp", PATIENCE)).isEqualTo(true);
            assertThat(names(streams.metrics().keySet())).isEqualTo(metrics);
            assertThat(streams.metrics().entrySet())
                    .filteredOn(metric -> metric.getKey().name().equals("version"))
                    .map(metric -> String.valueOf(metric.getValue().metricValue()))
                    .singleElement()
                    .asString()
                    .matches("\\d+\\.\\d+.*");
        }
        countAsStreamwright();

        try (var counts = TopicReader.open(address, "out", new StringDeserializer(), new LongDeserializer())) {
            assertThat(counts.readAll()).map(record -> record.value()).containsExactly(1L, 2L, 3L);
        }
    }

    @Test
    void transactionErrorHandler_decidesOnAnAbortableError() throws Exception {
        String errors = "org.apache.kafka.streams.errors.";
        Class<?> handler = Class.forName(errors + "TransactionErrorHandler");
        Method category = Class.forName(errors + "TransactionErrorContext").getMethod("category");
        Object shutdown = Class.forName(errors + "TransactionErrorResponse")
                .getMethod("shutdownClient")
                .invoke(null);
        List<String> handled = new CopyOnWriteArrayList<>();
        settings.put(
                "transaction.error.handler",
                Proxy.newProxyInstance(handler.getClassLoader(), new Class<?>[] {handler}, (proxy, method, given) -> {
                    if (!method.getName().equals("handle")) {
                        return method.getName().equals("configure") ? null : method.invoke(this, given);
                    }
                    handled.add(category.invoke(given[0]).toString());
                    return shutdown;
                }));
        var abortable = Class.forName(errors + "AbortableTransactionException")
                .asSubclass(RuntimeException.class)
                .getConstructor(String.class, Throwable.class)
                .newInstance("refused", null);
        var builder = new StreamsBuilder();
        builder.stream("in").foreach((key, value) -> {
            throw abortable;
        });

        try (var streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            write("a");

            await().atMost(PATIENCE).until(() -> streams.state() == KafkaStreams.State.ERROR);
            assertThat(handled).containsExactly("ABORTABLE");
        }
    }

    @Test
    void serviceWithANamedStore_runsUntilItIsClosed() throws Exception {
        @SuppressWarnings("unchecked") // reflection, as in addition()
        var store = (Materialized<Object, Long, KeyValueStore<Bytes, byte[]>>) Materialized.class
                .getMethod("as", String.class, Serde.class, Serde.class)
                .invoke(null, "counts", Serdes.String(), Serdes.Long());
        var builder = new StreamsBuilder();
        var streams = new AtomicReference<KafkaStreams>();
        builder.stream("in")
                .groupBy((key, value) -> value)
                .count(store)
                .toStream()
                .foreach((key, count) -> streams.get().close());
        streams.set(new KafkaStreams(builder.build(), settings));
        write("a");

        addition(streams.get(), "runUntilShutdown");

        assertThat(streams.get().state()).isEqualTo(KafkaStreams.State.NOT_RUNNING);
    }

    @Test
    void combinableReducer_combines() throws Exception {
        Reducer<String> concat = String::concat;
        @SuppressWarnings("unchecked") // reflection, as in addition()
        var combinable = (Reducer<String>) Class.forName("org.apache.kafka.streams.kstream.CombinableReducer")
                .getMethod("of", Reducer.class)
                .invoke(null, concat);
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy((key, value) -> "all")
                .reduce(combinable)
                .toStream()
                .to("out");
        Topology topology = builder.build();
        write("a");
        write("a");
        try (var streams = new KafkaStreams(topology, settings)) {
            streams.start();
            assertThat(addition(streams, "awaitCaughtUp", PATIENCE)).isEqualTo(true);
        }

        assertThat(topology.describe().toString()).contains("-combined-repartition");
        try (var out = TopicReader.open(address, "out", new StringDeserializer(), new StringDeserializer())) {
            assertThat(out.readAll()).map(record -> record.value()).endsWith("aa");
        }
    }

    @Test
    void settings_areTheSameUnderBothNames() {
        assertThat(StreamsConfig.configDef().names())
                .isEqualTo(io.streamwright.StreamsConfig.configDef().names());
    }

    @Test
    void inspector_servesItsPageAndMetrics() throws Exception {
        settings.put("inspect.listen", "127.0.0.1:0");
        try (var streams = new KafkaStreams(countValues(), settings)) {
            streams.start();
            var listening = (InetSocketAddress) ((Optional<?>) addition(streams, "inspectorAddress")).orElseThrow();

            assertThat(get(listening, "/")).contains("<html");
            assertThat(get(listening, "/api/topology")).contains("KStream.groupBy", "AdditionsTest.java");
            assertThat(get(listening, "/metrics")).contains("# TYPE");
        }
    }

    @Test
    void routedStore_readsAKeyWithTheServerOn() throws Exception {
        settings.put("inspect.listen", "127.0.0.1:0");
        settings.put("query.secret", "a-secret-of-the-tests");
        var builder = new StreamsBuilder();
        builder.stream("in").groupBy((key, value) -> value).count(Materialized.as("counts"));
        write("a");
        try (var streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            assertThat(addition(streams, "awaitCaughtUp", PATIENCE)).isEqualTo(true);

            Method get =
                    Class.forName("org.apache.kafka.streams.query.RoutedStore").getMethod("get", Object.class);
            assertThat(get.invoke(addition(streams, "routedStore", "counts"), "a"))
                    .isEqualTo(1L);
        }
    }

    private static String get(InetSocketAddress server, String path) throws Exception {
        URL url = URI.create("http://127.0.0.1:" + server.getPort() + path).toURL();
        try (InputStream body = url.openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void bothLibrariesOnTheClassPath_areRejectedWithTheRemedy() throws Exception {
        List<URL> urls = new ArrayList<>();
        for (Path entry :
                Jars.withDependencies(List.of(Jars.path("replacement.library"), Jars.path("kafka.library")))) {
            urls.add(entry.toUri().toURL());
        }
        try (var both = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            var constructor = both.loadClass(StreamsConfig.class.getName()).getConstructor(Map.class);

            assertThatThrownBy(
                            () -> constructor.newInstance(Map.of("application.id", "a", "bootstrap.servers", address)))
                    .rootCause()
                    .hasMessageContainingAll("kafka-streams-4.4.0.jar)", "exclude org.apache.kafka:kafka-streams");
        }
    }
}
