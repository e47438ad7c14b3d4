package io.streamwright.examples.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Prometheus server in a child process, which listens on loopback and scrapes one target. */
final class Prometheus implements AutoCloseable {
    private static final Pattern READY =
            Pattern.compile("(?s)Listening on\" [^\\n]*address=(127\\.0\\.0\\.1:\\d+).*Server is ready");

    private final HttpClient client = HttpClient.newHttpClient();
    private final Process process;
    private final Path log;

    Prometheus(Path program, Path directory, String target, String token) throws IOException {
        Path config = Files.writeString(directory.resolve("prometheus.yml"), """
                scrape_configs:
                  - job_name: streams
                    scrape_interval: 1s
                    authorization: {credentials: "%s"}
                    static_configs: [{targets: ["%s"]}]
                """.formatted(token, target));
        log = directory.resolve("prometheus.log");
        process = new ProcessBuilder(
                        program.toString(),
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("prometheus"),
                        "--web.listen-address=127.0.0.1:0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Returns the time series that a PromQL expression selects now. */
    JsonNode query(String expression) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + address() + "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
        HttpResponse<String> response =
                client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body()).at("/data/result");
    }

    private String address() {
        String printed = await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .until(() -> Files.readString(log), text -> READY.matcher(text).find() || !process.isAlive());
        Matcher ready = READY.matcher(printed);
        assertThat(ready.find()).as(printed).isTrue();
        return ready.group(1);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
