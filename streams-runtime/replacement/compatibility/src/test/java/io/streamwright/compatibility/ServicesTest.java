package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example services, which are compiled against Kafka Streams, with the installed replacement jar. */
@EnabledIfSystemProperty(named = "long", matches = "true")
final class ServicesTest {
    /** A line that only Streamwright logs. */
    private static final String STREAMWRIGHT_RUNS = " starts tasks=";

    private static final String SPRING_JAR = "target/score-service.jar";
    private static final int PLAYERS = 7;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Child> children = new ArrayList<>();
    private final Map<String, Long> expected = new TreeMap<>();
    private String address;
    private int port;

    @BeforeEach
    void choosePort() throws IOException {
        port = Child.freePort();
    }

    @AfterEach
    void endProcesses() {
        children.forEach(Child::close);
    }

    @Test
    void springBoot4_servesOnKafkaAndOnTheEmbeddedLog() throws Exception {
        Example example = Example.build("spring-boot", directory, UnaryOperator.identity());
        checkSpringBoot(example);

        children.forEach(Child::close); // the broker
        expected.clear();
        createTopics("embedded:" + directory.resolve("log"));
        Child service = startSpring(example.withReplacement(), SPRING_JAR, "spring.kafka.streams.state-dir=embedded");
        play(100);
        awaitScores(service, "/scores/");
        stopCleanly(service);
    }

    @Test
    void springBoot3_servesOnKafka() throws Exception {
        checkSpringBoot(Example.build(
                "spring-boot",
                directory,
                pom -> pom.replaceFirst("(starter-parent</artifactId>\\s*<version>)[^<]*", "$13.5.16")
                        .replaceFirst(
                                "boot</groupId>\\s*<artifactId>spring-boot-starter-kafka",
                                "kafka</groupId><artifactId>spring-kafka")));
    }

    private void checkSpringBoot(Example example) throws Exception {
        startBroker();
        Child service = startSpring(example.withReplacement(), SPRING_JAR);
        write("points", "player-0", "not a number");
        play(100);

        awaitScores(service, "/scores/");
        assertThat(get("/health")).isEqualTo("RUNNING");
        assertThat(get("/actuator/health")).contains("\"UP\"");
        service.awaitThat(() -> assertThat(latest("points-dlt")).isEqualTo(Map.of("player-0", "not a number")));
        // Micrometer looks for new metrics once a minute.
        service.awaitThat(() -> assertThat(get("/actuator/metrics/kafka.stream.thread.process.total"))
                .containsPattern("\"value\":10[01]\\.0"));
        stopCleanly(service);
    }

    @Test
    void swapToTheReplacementAndBack_losesAndRepeatsNothing() throws Exception {
        Example example = Example.build("spring-boot", directory, UnaryOperator.identity());
        startBroker();

        List<Path> order = List.of(example.withKafkaStreams(), example.withReplacement(), example.withKafkaStreams());
        for (int turn = 0; turn < order.size(); turn++) {
            play(500); // a backlog from the time without a service
            Child service = startSpring(
                    order.get(turn),
                    SPRING_JAR,
                    "spring.kafka.streams.properties.statestore.cache.max.bytes=0",
                    "spring.kafka.streams.properties.session.timeout.ms=10000");
            awaitScores(service, "/scores/");
            if (turn < order.size() - 1) {
                play(20_000); // so that SIGTERM meets a busy service
            }
            service.stop();
            assertThat(service.log().contains(STREAMWRIGHT_RUNS)).isEqualTo(turn == 1);
            if (turn == 1) {
                awaitEmptyGroup();
            }
        }

        // Without a cache, each record has one result, which exceeds the previous one by the player's points.
        Map<String, Long> sums = new HashMap<>();
        try (var scores = TopicReader.open(address, "scores", new StringDeserializer(), new StringDeserializer())) {
            scores.readAll().forEach(record -> {
                long points = Long.parseLong(record.key().substring("player-".length())) + 1;
                assertThat(Long.valueOf(record.value())).isEqualTo(sums.merge(record.key(), points, Long::sum));
            });
        }
        assertThat(sums).isEqualTo(expected);
    }

    /** Spring closes with {@code REMAIN_IN_GROUP}, and Kafka Streams does not wait for a member of another protocol. */
    private void awaitEmptyGroup() {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            await().atMost(Child.PATIENCE)
                    .until(() -> admin.describeConsumerGroups(List.of("score-service")).all().get().values().stream()
                            .allMatch(group -> group.members().isEmpty()));
        }
    }

    @Test
    void springCloudStream_runsTwoFunctionsAndFindsTheirHosts() throws Exception {
        Example example = Example.build("spring-cloud-stream", directory, UnaryOperator.identity());
        startBroker();
        Child service = startSpring(example.withReplacement(), "target/score-functions.jar");
        play(100);
        write("visits", "player-0", "home");

        awaitScores(service, "/stores/scores/");
        service.awaitThat(() -> assertThat(get("/stores/visits/player-0")).isEqualTo("1"));
        assertThat(get("/hosts/scores/player-0")).isEqualTo("127.0.0.1:" + port);
        assertThat(get("/hosts/visits/player-0")).isEqualTo("127.0.0.1:" + port);
        assertThat(get("/actuator/health"))
                .contains("score-sums", "score-visits")
                .doesNotContain("DOWN");
        stopCleanly(service);
    }

    @Test
    void quarkus_servesAndIsHealthy() throws Exception {
        Example example = Example.build("quarkus", directory, UnaryOperator.identity());
        startBroker();
        Child service = startService(
                example.withReplacement().resolve("target/quarkus-app/quarkus-run.jar"),
                List.of("quarkus.http.port=" + port, "quarkus.kafka-streams.bootstrap-servers=" + address));
        play(100);

        awaitScores(service, "/scores/");
        assertThat(get("/q/health")).contains("RUNNING", "points").doesNotContain("DOWN");
        stopCleanly(service);
    }

    private void startBroker() throws IOException {
        int brokerPort = Child.freePort();
        String run = Example.EXAMPLES.resolve("run").toString();
        Child broker =
                start("broker", List.of(run, "broker", "--port=" + brokerPort, "--data=" + directory + "/broker"));
        broker.awaitThat(() -> assertThat(broker.log()).contains("is running at"));
        createTopics("127.0.0.1:" + brokerPort);
    }

    private void createTopics(String newAddress) {
        address = newAddress;
        try (LogClient log = Logs.open(address, Map.of())) {
            for (String topic : List.of("points", "scores", "points-dlt", "visits")) {
                log.topics().createIfMissing(new TopicSpec(topic, 2, Map.of()));
            }
        }
    }

    private Child startSpring(Path project, String jar, String... more) throws IOException {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.addAll(List.of("server.port=" + port, "spring.kafka.bootstrap-servers=" + address));
        return startService(project.resolve(jar), settings);
    }

    private Child startService(Path jar, List<String> settings) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-XX:TieredStopAtLevel=1"));
        settings.forEach(setting -> command.add("-D" + setting));
        command.addAll(List.of("-jar", jar.toString()));
        return start("service", command);
    }

    private Child start(String name, List<String> command) throws IOException {
        Child child = Child.start(directory, name, command);
        children.add(child);
        return child;
    }

    private void stopCleanly(Child service) throws InterruptedException {
        service.stop();
        assertThat(service.log())
                .contains(STREAMWRIGHT_RUNS, "state=NOT_RUNNING")
                .doesNotContain("state=PENDING_ERROR");
    }

    /** Writes records in which each player always gets the same points. */
    private void play(int records) {
        try (var points = TopicWriter.open(address, "points", new StringSerializer(), new StringSerializer())) {
            for (int record = 0; record < records; record++) {
                int player = record % PLAYERS;
                points.write("player-" + player, Integer.toString(player + 1));
                expected.merge("player-" + player, player + 1L, Long::sum);
            }
        }
    }

    private void write(String topic, String key, String value) {
        try (var writer = TopicWriter.open(address, topic, new StringSerializer(), new StringSerializer())) {
            writer.write(key, value);
        }
    }

    /** Waits until queries and the committed output both have the expected scores. */
    private void awaitScores(Child service, String path) {
        service.awaitThat(() -> {
            for (Map.Entry<String, Long> score : expected.entrySet()) {
                assertThat(get(path + score.getKey()))
                        .isEqualTo(score.getValue().toString());
            }
            assertThat(Maps.transformValues(latest("scores"), Long::valueOf)).isEqualTo(expected);
        });
    }

    private Map<String, String> latest(String topic) {
        Map<String, String> values = new TreeMap<>();
        try (var reader = TopicReader.open(address, topic, new StringDeserializer(), new StringDeserializer())) {
            reader.readAll().forEach(record -> values.put(record.key(), record.value()));
        }
        return values;
    }

    private String get(String path) throws IOException {
        var connection = URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestProperty("Accept", "*/*");
        try (InputStream body = connection.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
