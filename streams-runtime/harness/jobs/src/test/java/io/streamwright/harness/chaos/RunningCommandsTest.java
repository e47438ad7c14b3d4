package io.streamwright.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.cli.Streamwright;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.savepoint.Savepoint;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command line beside an application in another process, which has opened the embedded log. */
@Tag("process")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class RunningCommandsTest {
    private static final String ID = CounterProcesses.ID;

    @TempDir
    Path directory;

    @Test
    void producerKeepsWriting_applicationIsSavedDrainedAndResumed() throws Exception {
        try (EngineLog log = LogProviders.open(address(), Map.of())) {
            log.topics().create(new TopicSpec(Counters.INPUT, 2, Map.of()));
            log.topics().create(new TopicSpec(Counters.OUTPUT, 2, Map.of()));
        }
        Path saved = directory.resolve("saved");
        try (var processes = new CounterProcesses(address(), directory, Map.of())) {
            processes.start(0);
            processes.await("it runs", () -> processes.instance(0).lastOutput().contains("state=RUNNING"));

            Map<String, String> expected;
            try (EngineLog log = LogProviders.open(address(), Map.of());
                    var feed = new CounterFeed(batch -> write(log, batch))) {
                assertThatThrownBy(() -> ApplicationDrain.of(processes.settings("mistyped", "command"))
                                .drain(Duration.ofSeconds(1)))
                        .hasMessageContaining("has no offsets and no internal topics");
                assertThat(run(0, "drain")).contains("is drained until");
                assertThat(run(0, "resume")).contains("was resumed");
                assertThat(run(0, "resume")).contains("was not drained");
                processes.awaitCaughtUp(log, ID);
                assertThat(run(0, "savepoint", "create", saved.toString())).contains("while application counters runs");
                expected = feed.finish();
            }
            processes.stopAll();

            assertThat(run(2, "drain")).contains("no instance of application counters runs");
            try (EngineLog log = LogProviders.open(address(), Map.of())) {
                assertThat(processes.rowsAfterRestoring(Savepoint.open(saved), log))
                        .isEqualTo(expected);
            }
        }
    }

    private static void write(EngineLog log, Map<String, String> batch) {
        try (var writer =
                TopicWriter.open(log, Counters.INPUT, new StringSerializer(), new StringSerializer(), "feed")) {
            batch.forEach(writer::write);
        }
    }

    private String address() {
        return "embedded:" + directory.resolve("log");
    }

    private String run(int expectedExitCode, String... words) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        int exitCode = Streamwright.run(
                new StandardStreams(InputStream.nullInputStream(), out, out),
                Stream.concat(Stream.of(words), Stream.of("-b", address(), "--application-id", ID))
                        .toArray(String[]::new));
        assertThat(exitCode).as(bytes.toString(UTF_8)).isEqualTo(expectedExitCode);
        return bytes.toString(UTF_8);
    }
}
