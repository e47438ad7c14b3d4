package io.streamwright.examples.reset;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The output and usage errors of the reset command. */
final class ResetJobTest {
    private static final String ADDRESS = "memory:reset-job";

    @TempDir
    private Path home;

    private Outcome reset(String... words) {
        return CommandLine.run(
                home, Stream.concat(Stream.of("reset"), Stream.of(words)).toArray(String[]::new));
    }

    @Test
    void dryRun_saysWhatTheResetDoes() throws Exception {
        String escapedState = home.resolve("state").toString().replace("\\", "\\\\");
        Path settings = Files.write(
                home.resolve("app.properties"),
                List.of("application.id=app", "bootstrap.servers=" + ADDRESS, "state.dir=" + escapedState));
        Files.createDirectories(home.resolve("state").resolve("app"));
        try (LogClient log = Logs.open(ADDRESS, Map.of())) {
            log.topics().create(new TopicSpec("lines", 1, Map.of()));
            log.topics().create(new TopicSpec("app-counts-changelog", 1, Map.of()));
            try (TopicWriter<String, String> lines =
                    TopicWriter.open(log, "lines", new StringSerializer(), new StringSerializer(), "writer")) {
                for (int second = 0; second < 3; second++) {
                    lines.write(null, "a line", second * 1_000L);
                }
            }
            String[] words = {
                "--config-file",
                settings.toString(),
                "--input-topics",
                "lines",
                "--to-datetime",
                "1970-01-01T00:00:01.000"
            };
            // when
            Outcome dry = reset(
                    Stream.concat(Stream.of(words), Stream.of("--dry-run")).toArray(String[]::new));
            // then
            assertThat(dry.err()).isEmpty();
            assertThat(dry.exitCode()).isZero();
            assertThat(dry.out())
                    .contains("application app would be reset (dry run)")
                    .contains("read lines-0 from offset 1")
                    .contains("delete topic app-counts-changelog")
                    .contains("delete local state in " + home.resolve("state").resolve("app"));
            assertThat(home.resolve("state").resolve("app")).exists();
            // and the reset itself says the same
            assertThat(reset(words).out()).isEqualTo(dry.out().replace("would be reset (dry run)", "was reset"));
            assertThat(home.resolve("state").resolve("app")).doesNotExist();
        }
    }

    @Test
    void resetWithoutInputTopics_saysThatOffsetsStay_andItsAdviceResetsThem() throws IOException {
        String log = runWordCount();

        Outcome partial = reset("--application-id", "word-count", "--bootstrap-server", log);
        Outcome whole = reset("--application-id", "word-count", "--bootstrap-server", log, "--to-earliest");

        assertThat(partial.out()).contains("was only partly reset", "stays at offset", "--to-earliest");
        assertThat(whole.out()).contains("was reset", "from offset 0").doesNotContain("stays at offset");
    }

    @Test
    void mistypedId_isRefusedWithTheKnownIds() throws IOException {
        String log = runWordCount();

        for (String id : List.of("wordcount", "word", "word-count-streamwright")) {
            Outcome outcome = reset("--application-id", id, "--bootstrap-server", log, "--input-topics", "lines");

            assertThat(outcome.exitCode()).isEqualTo(2);
            assertThat(outcome.err()).contains("nothing was reset", "ids: [word-count");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--bootstrap-server", "--data"})
    @Tag("slow")
    void exampleJob_losesItsLocalStateToo(String option) throws IOException {
        String log = runWordCount();
        Path data = home.resolve("data/word-count");
        assertThat(data.resolve("state/word-count")).isDirectory();

        Outcome outcome = reset(
                "--application-id",
                "word-count",
                option,
                option.equals("--data") ? data.toString() : log,
                "--to-earliest");

        assertThat(outcome.exitCode()).isZero();
        assertThat(data.resolve("state/word-count")).doesNotExist();
    }

    /** Returns the address of the job's log. */
    private String runWordCount() throws IOException {
        Path text = Files.writeString(home.resolve("text.txt"), "to be or not to be\n");
        assertThat(CommandLine.run(home, "word-count", "--input", text.toString())
                        .exitCode())
                .isZero();
        return "embedded:" + home.resolve("data/word-count/log");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--application-id a | specify --bootstrap-server",
                "--bootstrap-server memory:x | specify --application-id",
                "--config-file nowhere.properties | cannot read --config-file nowhere.properties",
                "--application-id a --bootstrap-server nonsense | bootstrap.servers",
                "--application-id a --bootstrap-server memory:x --to-latest | nothing was reset",
                "--application-id a --bootstrap-server memory:x --input-topics t --to-latest --to-offset 3 | --to-latest and --to-offset",
                "--application-id a --bootstrap-server memory:x --input-topics t --to-datetime yesterday | '''yesterday'' is not a time'",
                "--application-id a --bootstrap-server memory:x --input-topics t --by-duration 7d | such as P7D",
                "--application-id a --bootstrap-server memory:x --input-topics t --to-offset -1 | whole number from 0",
                "--application-id a --bootstrap-server memory:x --input-topics t | topics [t] do not exist",
                "--application-id a --bootstrap-server memory:x --internal-topics t | not internal topics of application a",
            })
    void whatIsWrong_isNamed(String words, String message) {
        Outcome outcome = reset(words.split(" "));
        assertThat(outcome.err()).contains(message);
        assertThat(outcome.exitCode()).isEqualTo(2);
    }
}
