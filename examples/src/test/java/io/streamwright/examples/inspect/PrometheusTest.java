package io.streamwright.examples.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The inspector's metrics, the Grafana dashboard and the manual's alerts, checked with Prometheus' own programs. */
@Tag("process")
final class PrometheusTest {
    private static final String TESTS = "inspector's Prometheus tests";
    private static final Path DASHBOARD = Path.of("..", "docs", "operate", "grafana-dashboard.json");
    private static final Path MANUAL = Path.of("..", "docs", "operate", "operating.md");
    private static final String MARKUP = "<b>\"} 1\nup{\\";
    private static final String TOKEN = "token";

    /** The exit code of promtool for input that it has parsed, and has advice on. */
    private static final int ONLY_ADVICE = 3;

    @TempDir
    static Path directory;

    private static Path promtool;
    private static SampleApp sample;
    private static Prometheus prometheus;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Path server = Programs.requireForTests(TESTS, "prometheus");
        promtool = Programs.requireForTests(TESTS, "promtool");
        sample = new SampleApp(
                topology(),
                "embedded:" + directory.resolve("log"),
                2,
                directory.resolve("state"),
                Map.of("inspect.token", TOKEN));
        prometheus = new Prometheus(server, directory, sample.hostAndPort(), TOKEN);
        write();
        sample.awaitCaughtUp();
    }

    @AfterAll
    static void stop() {
        if (prometheus != null) {
            prometheus.close();
        }
        if (sample != null) {
            sample.close();
        }
    }

    /** Returns final window counts behind a repartition, so that there are stores, caches and a watermark. */
    private static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy((key, value) -> value)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(1)))
                .count()
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.key())
                .mapValues(count -> count.toString())
                .to("out");
        return builder.build().addSink(MARKUP, "out", "KSTREAM-SOURCE-0000000000");
    }

    private static void write() {
        sample.write(Map.of("a", "x", "b", "y", "c", "z", "d", "w"));
    }

    @Test
    void promtool_parsesTheMetrics() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(sample.url() + "metrics"))
                .header("Authorization", "Bearer " + TOKEN)
                .build();
        Path metrics = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofFile(directory.resolve("metrics.txt")))
                .body();
        assertThat(metrics).content(UTF_8).contains("kafka_stream_processor_node_process_total{");

        Process check = new ProcessBuilder(promtool.toString(), "check", "metrics")
                .redirectInput(metrics.toFile())
                .redirectErrorStream(true)
                .start();
        String advice = new String(check.getInputStream().readAllBytes(), UTF_8);

        assertThat(check.waitFor()).as(advice).isIn(0, ONLY_ADVICE);
        // Kafka's names have units such as "ns", and dashboards depend on those names.
        assertThat(advice.lines()).allMatch(line -> line.endsWith("should not contain abbreviated units"));
    }

    @Test
    void markupInAName_arrivesAsALabelValue() {
        await().atMost(Duration.ofSeconds(90))
                .untilAsserted(() -> assertThat(prometheus
                                .query("kafka_stream_processor_node_process_total")
                                .findValuesAsText("processor_node_id"))
                        .contains(MARKUP));
    }

    @Test
    void everyQueryOfTheDashboard_returnsData() throws IOException {
        JsonNode dashboard = new ObjectMapper().readTree(DASHBOARD.toFile());
        List<String> queries = new ArrayList<>(dashboard.findValuesAsText("expr"));
        dashboard.get("templating").findValuesAsText("query").stream()
                .filter(query -> query.startsWith("label_values"))
                .forEach(query ->
                        queries.add(query.replaceFirst("label_values\\((.*), (\\w+)\\)", "count by ($2) ($1)")));
        assertThat(queries).hasSizeGreaterThan(20);

        awaitData(queries.stream().map(PrometheusTest::withVariables).toList());
    }

    @Test
    void everyAlertOfTheManual_firesWithoutItsThresholds() throws IOException {
        List<String> alerts = Pattern.compile("\\| `([^`]*kafka_stream_[^`]*)`")
                .matcher(Files.readString(MANUAL))
                .results()
                .map(cell -> cell.group(1))
                .toList();
        assertThat(alerts).hasSizeGreaterThan(8);

        awaitData(alerts.stream()
                .map(alert -> alert.replaceAll(" (!=|==|<|>) \\d+", " > -Inf"))
                .toList());
    }

    private static void awaitData(List<String> queries) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .pollInSameThread()
                .untilAsserted(() -> {
                    write();
                    List<String> withoutData = new ArrayList<>();
                    for (String query : queries) {
                        if (prometheus.query(query).isEmpty()) {
                            withoutData.add(query);
                        }
                    }
                    assertThat(withoutData).isEmpty();
                });
    }

    private static String withVariables(String query) {
        return query.replace("$job", "streams")
                .replace("$instance", sample.hostAndPort())
                .replace("$__rate_interval", "1m");
    }
}
