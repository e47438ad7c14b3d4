package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.runtime.Wait;
import io.streamwright.testing.LogCall;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the inspector reports about a running application. */
final class RoutesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private InspectedApp inspected;

    @BeforeEach
    void start(@TempDir Path directory) throws InterruptedException {
        inspected = InspectedApp.start(directory, Map.of("inspect.show.data", "true"));
    }

    @AfterEach
    void stop() {
        inspected.close();
    }

    @Test
    void status_hasEachTasksProgressAndSentence() throws InterruptedException {
        inspected.write("a", "1");
        inspected.awaitCaughtUp();

        await().atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode tasks = inspected.get("/api/status").json().get("tasks");
            assertThat(tasks.findValuesAsText("id")).containsExactly("0_0", "0_1");
            assertThat(tasks.findValuesAsText("partition")).containsExactly("in-0", "in-1");
            assertThat(tasks.at("/0/lag").toString()).isEqualTo("0");
            assertThat(tasks.at("/0/watermarkMs").isNull()).isTrue();
            assertThat(tasks.findValues("latencyMs")).anyMatch(JsonNode::isNumber);
            assertThat(tasks.at("/0/waitingFor/kind").asText()).isEqualTo("INPUT");
            assertThat(tasks.at("/0/waitingFor/sentence").asText()).isNotBlank();
        });
    }

    @Test
    void page_hasALabelAndRankForEachKindOfWait() throws IOException {
        try (InputStream script = getClass().getResourceAsStream("page/js/waits.js")) {
            assertThat(new String(script.readAllBytes(), UTF_8))
                    .contains(Stream.of(Wait.Kind.values())
                            .map(kind -> "['" + kind + "', ")
                            .toList());
        }
    }

    @Test
    void operators_sumTheirTasksRecordsAndDrops() throws InterruptedException {
        for (String key : new String[] {"a", "b", "c", "d", null}) {
            inspected.write(key, "value");
        }
        inspected.awaitCaughtUp();

        await().atMost(TIMEOUT).untilAsserted(() -> {
            JsonNode operators = inspected.get("/api/operators").json();
            assertThat(operators.at("/count/records").asLong()).isEqualTo(5);
            assertThat(operators.at("/count/drops")).hasToString("{\"incomplete\":1}");
            assertThat(operators.at("/count/busyNanos").asLong()).isPositive();
            assertThat(operators.at("/count/forwarded").asLong()).isEqualTo(4);
            assertThat(operators.at("/write/forwarded").asLong()).isEqualTo(4);
            assertThat(operators.at("/write/records").asLong()).isEqualTo(4);
        });
    }

    @Test
    void topology_placesOperatorsBelowTheirParentsAndBetweenTheirTopics() throws IOException {
        JsonNode topology = inspected.get("/api/topology").json();

        JsonNode operators = topology.at("/subTopologies/0/operators");
        assertThat(operators.findValuesAsText("name")).containsExactly("read", "count", "changes", "write");
        assertThat(operators.findValuesAsText("line")).allMatch(line -> line.startsWith("InspectedApp.java:"));
        assertThat(operators.findValues("y").stream().map(JsonNode::asDouble))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(topology.at("/subTopologies/0/bounds/x").asDouble())
                .isStrictlyBetween(
                        topology.at("/topics/0/bounds/x").asDouble(),
                        topology.at("/topics/1/bounds/x").asDouble());
    }

    @Test
    void tail_skipsAbortedAndOpenTransactions() throws IOException {
        try (TransactionalWriter writer = inspected.log.openWriter(new WriterOptions("w", TIMEOUT, TIMEOUT))) {
            append(writer, "committed", 5);
            writer.commit().join();
            append(writer, "aborted", 100);
            writer.abort().join();
            append(writer, "open", 1);

            JsonNode tail = inspected.get("/api/tail?topic=in&limit=3").json();

            assertThat(tail.findValuesAsText("value")).containsExactly("committed 4", "committed 3", "committed 2");
            assertThat(tail.get("complete").asBoolean()).isTrue();
        }
    }

    private static void append(TransactionalWriter writer, String what, int count) {
        writer.begin();
        for (int number = 0; number < count; number++) {
            byte[] value = (what + " " + number).getBytes(UTF_8);
            writer.append(new TopicPartition("in", 0), number, value, value, LogRecord.NO_HEADERS);
        }
    }

    @Test
    void tail_showsValuesByTheSinksSerializerOrAsRequested() throws IOException, InterruptedException {
        inspected.write("a", "x".repeat(100_000));
        inspected.awaitCaughtUp();

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(tailValue("topic=out")).isEqualTo("1"));
        assertThat(tailValue("topic=out&valueFormat=text")).isEqualTo("0x0000000000000001");
        assertThat(tailValue("topic=out&valueFormat=serde")).isEqualTo("1");
        assertThat(tailValue("topic=app-counts-changelog")).isEqualTo("1");
        assertThat(tailValue("topic=in")).hasSize(2048).endsWith("x…");
    }

    private String tailValue(String query) throws IOException {
        return inspected.get("/api/tail?" + query).json().at("/records/0/value").asText();
    }

    @Test
    void lookUp_findsTheCommittedValue() throws IOException, InterruptedException {
        inspected.write("a b&ü", "1");
        inspected.write("a b&ü", "2");
        inspected.awaitCaughtUp();

        assertThat(inspected
                        .get("/api/lookup?store=counts&key=a+b%26%C3%BC")
                        .json()
                        .findValuesAsText("value"))
                .containsExactly("2");
        assertThat(inspected.get("/api/lookup?store=counts&key=other").json().get("entries"))
                .isEmpty();
    }

    @Test
    void badParameter_isExplained() throws IOException {
        assertRefused("/api/tail", 400, "topic is missing");
        assertRefused("/api/tail?topic=foreign", 404, "does not use a topic foreign");
        assertRefused("/api/tail?topic=in&limit=1000000", 400, "from 1 to 500");
        assertRefused("/api/tail?topic=in&partition=2", 400, "from 0 to 1");
        assertRefused("/api/tail?topic=in&keyFormat=avro", 400, "TEXT, INTEGER");
        assertRefused("/api/lookup?store=nope&key=a", 404, "nope");
        assertRefused("/api/history?after=yesterday", 400, "must be a number");
    }

    private void assertRefused(String target, int status, String message) throws IOException {
        InspectedApp.Reply reply = inspected.get(target);
        assertThat(reply.status()).as(target).isEqualTo(status);
        assertThat(reply.body()).contains(message);
    }

    @Test
    void failedApplication_isNotLiveAndShowsItsError() {
        inspected.faults.at(LogCall.APPEND).always().fail(() -> new TopicAuthorizationException(Set.of("out")));

        inspected.write("a", "1");

        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(inspected.get("/health/live").status()).isEqualTo(503);
            assertThat(inspected.get("/health/ready").status()).isEqualTo(503);
            assertThat(inspected.get("/api/status").json().findValuesAsText("category"))
                    .contains("INVALID_CONFIGURATION");
        });
    }

    @Test
    void threads_areDaemonsAndEndWithTheApplication() throws IOException {
        assertThat(inspected.get("/metrics").status()).isEqualTo(200);
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        threads.removeIf(thread -> !thread.getName().matches("app-inspector-.*|HTTP-Dispatcher"));
        assertThat(threads).isNotEmpty().allMatch(Thread::isDaemon);

        inspected.app.close();

        await().atMost(TIMEOUT).until(() -> threads.stream().noneMatch(Thread::isAlive));
    }
}
