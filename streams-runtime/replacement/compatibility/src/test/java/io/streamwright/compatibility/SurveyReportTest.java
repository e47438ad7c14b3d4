package io.streamwright.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SurveyReportTest {
    private static final String THEIRS = "kafka-streams-4.4.0.jar";
    private static final String OURS = "streamwright-kafka-streams-0.1.0.jar";
    private static final String ERROR = "<error type='Oops' message='no serde'/>";

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @TempDir
    Path results;

    @ParameterizedTest
    @ValueSource(strings = {ERROR, "<failure/>", "<skipped/>"})
    void testPassesOnlyOnKafkaStreams_isNamed(String outcome) throws IOException {
        run("kafka-streams", THEIRS, test("A", ""), test("B$Nested", ""), test("C", ERROR));
        run("replacement-1", OURS, test("A", ""), test("B$Nested", outcome), test("C", ERROR));

        assertThat(compare()).isFalse();
        assertThat(printed.toString(UTF_8)).contains("only on Kafka Streams: B$Nested#t", "passes 1 of the 2 tests");
        assertThat(results.resolve("differing")).hasContent("B");
    }

    @Test
    void testHasNoResult_differs() throws IOException {
        run("kafka-streams", THEIRS, test("A", ""), test("B", ""));
        run("replacement-1", OURS, "<testcase classname='A' name=''>" + ERROR + "</testcase>");

        assertThat(compare()).isFalse();
        assertThat(printed.toString(UTF_8)).containsSubsequence("A#t", "Oops: no serde", "B#t", "did not run");
    }

    @Test
    void classIsRepeated_itsLastResultCounts() throws IOException {
        run("kafka-streams", THEIRS, test("A", ""), test("B", ""), test("C", ERROR));
        run("replacement-1", OURS, test("A", ""), test("B", ERROR), test("C", ""));
        run("replacement-2", OURS, test("B", ""));

        assertThat(compare()).isTrue();
        assertThat(printed.toString(UTF_8)).contains("only on the replacement: C#t", "passes 2 of the 2 tests");
    }

    @ParameterizedTest
    @ValueSource(strings = {THEIRS, "shaded.jar"})
    void replacementWasNotLoaded_resultsAreRefused(String jar) throws IOException {
        run("kafka-streams", THEIRS, test("A", ""));
        run("replacement-1", jar, test("A", ""));

        assertThatIOException().isThrownBy(this::compare).withMessageContaining("instead of streamwright-*.jar");
    }

    private boolean compare() throws IOException {
        return SurveyReport.print(results, new PrintStream(printed, true, UTF_8));
    }

    private void run(String name, String jar, String... tests) throws IOException {
        Path reports = Files.createDirectories(results.resolve(name).resolve("reports"));
        Files.writeString(reports.resolve("TEST-all.xml"), "<testsuite>" + String.join("", tests) + "</testsuite>");
        Files.writeString(
                reports.resolveSibling("1.classes"), "org.apache.kafka.streams.Topology source: file:/lib/" + jar);
    }

    private static String test(String className, String outcome) {
        return "<testcase classname='" + className + "' name='t'>" + outcome + "</testcase>";
    }
}
