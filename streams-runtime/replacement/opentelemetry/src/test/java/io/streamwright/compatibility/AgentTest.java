package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.testing.LongRuns;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link TracedProgram} on the replacement jars with the OpenTelemetry Java agent, which logs its spans. */
@Tag("broker")
@LongRuns.Only
final class AgentTest {
    private static final String TO_THE_CALL =
            "PRODUCER in > process in > send app-by-repartition > process app-by-repartition";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Map<String, Logged> spans = new HashMap<>();

    @ParameterizedTest(name = "partitions={0}")
    @ValueSource(ints = {2, 128})
    void repartitionCallAndAborts_eachRecordHasOneTraceFromProducerToConsumer(int partitions) throws Exception {
        Path log = directory.resolve("program.log");
        try (var broker = KafkaBroker.start(Map.of())) {
            run(broker.address(), partitions, log);
        }
        readSpans(log);

        assertThat(named("CONSUMER out"))
                .hasSize(TracedProgram.RECORDS)
                .map(this::path)
                .containsOnly(TO_THE_CALL + " > emit ask > send out > CONSUMER out");
        assertThat(named("CONSUMER out")).map(Logged::trace).doesNotHaveDuplicates();
        assertThat(named("send out"))
                .map(Logged::id)
                .containsExactlyInAnyOrderElementsOf(
                        named("CONSUMER out").stream().map(Logged::parent).toList());
        assertThat(named("aborted send out")).isNotEmpty();
        assertThat(named("request"))
                .hasSizeGreaterThanOrEqualTo(TracedProgram.RECORDS)
                .map(span -> path(span).replace("aborted ", ""))
                .containsOnly(TO_THE_CALL + " > call ask > request");
        assertThat(spans.values().stream()
                        .map(Logged::name)
                        .filter(name -> name.matches("[A-Z]+ .*"))
                        .distinct())
                .as("the spans of the agent's instrumentation of kafka-clients")
                .filteredOn(name -> !name.contains("deployment")) // written at the start, and not by a task
                .containsOnly("PRODUCER in", "CONSUMER out");
    }

    private void run(String address, int partitions, Path log) throws IOException, InterruptedException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> !new File(entry).getName().startsWith("streams-")) // the jars with our own names
                .collect(Collectors.joining(File.pathSeparator));
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-javaagent:" + System.getProperty("agent"),
                "-Dotel.traces.exporter=logging-otlp",
                "-Dotel.metrics.exporter=none",
                "-Dotel.logs.exporter=none",
                "-Dotel.java.enabled.resource.providers=io.opentelemetry.instrumentation.resources.OsResourceProvider",
                "-Dotel.resource.providers.aws.enabled=false",
                "-Dotel.resource.providers.azure.enabled=false",
                "-Dotel.resource.providers.gcp.enabled=false",
                "-Dotel.bsp.max.queue.size=65536",
                "-Dorg.slf4j.simpleLogger.logFile=" + directory.resolve("engine.log"),
                "-cp",
                classPath,
                TracedProgram.class.getName(),
                address,
                directory.resolve("state").toString(),
                Integer.toString(partitions));
        command.environment().keySet().removeIf(name -> name.startsWith("OTEL_"));
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("the program has ended; see %s", log)
                    .isTrue();
            assertThat(process.exitValue()).as("the exit status; see %s", log).isZero();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private void readSpans(Path log) throws IOException {
        var json = new ObjectMapper();
        for (String line : Files.readAllLines(log)) {
            int start = line.indexOf("{\"resource\"");
            if (start < 0) {
                continue;
            }
            for (JsonNode scope : json.readTree(line.substring(start)).path("scopeSpans")) {
                boolean isOfClient = scope.at("/scope/name").asText().contains("kafka");
                for (JsonNode span : scope.path("spans")) {
                    String id = span.path("spanId").asText();
                    String name =
                            isOfClient ? kindAndTopic(span) : span.path("name").asText();
                    spans.put(
                            id,
                            new Logged(
                                    span.path("traceId").asText(),
                                    id,
                                    span.path("parentSpanId").asText(),
                                    name));
                }
            }
        }
    }

    /** The names of the agent's spans depend on its version. */
    private static String kindAndTopic(JsonNode span) {
        String topic = "";
        for (JsonNode attribute : span.path("attributes")) {
            if (attribute.path("key").asText().equals("messaging.destination.name")) {
                topic = attribute.at("/value/stringValue").asText();
            }
        }
        return List.of("INTERNAL", "SERVER", "CLIENT", "PRODUCER", "CONSUMER")
                        .get(span.path("kind").asInt() - 1) + " " + topic;
    }

    private List<Logged> named(String name) {
        return spans.values().stream().filter(span -> span.name().equals(name)).toList();
    }

    private String path(Logged span) {
        if (span == null) {
            return "a missing span";
        }
        return span.parent().isEmpty() ? span.name() : path(spans.get(span.parent())) + " > " + span.name();
    }

    private record Logged(String trace, String id, String parent, String name) {}
}
