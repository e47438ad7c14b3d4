package io.streamwright.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
final class CommandsTest {
    @TempDir
    Path directory;

    private String address = "memory:commands";
    private LogClient log;

    @BeforeEach
    void createTopic() {
        log = Logs.open(address, Map.of());
        succeed("topics create t");
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void topic_isCreatedAlteredAndDeleted() {
        succeed("topics create --topic u --partitions 2 --config cleanup.policy=compact,delete");
        assertThat(run("topics create u", "").exitCode).isEqualTo(2);
        succeed("topics create u --if-not-exists");
        assertThat(succeed("topics describe u")).contains("partitions: 2", "cleanup.policy=compact,delete");
        assertThat(succeed("topics alter u --config retention.ms=5 --delete-config cleanup.policy"))
                .contains("retention.ms=5")
                .doesNotContain("compact");
        assertThat(succeed("topics confirm u")).contains("retention.ms=5");
        succeed("topics delete t");
        assertThat(succeed("topics list")).isEqualTo("u\n");
    }

    static Stream<Arguments> validInputs() {
        return Stream.of(
                Arguments.of("", "\uFEFFwörld\r\n\n@b ${c} %s", "wörld\n\n@b ${c} %s\n"),
                Arguments.of("", "", ""),
                Arguments.of("--format json", "[{\"k\":\"a\"},{\"k\":\"b\"}]", "{\"k\":\"a\"}\n{\"k\":\"b\"}\n"),
                Arguments.of("--format json", "{\n \"n\": [1.10, 1e3]\n}\n[[1], 2]", "{\"n\":[1.10,1e3]}\n[1]\n2\n"),
                Arguments.of(
                        "--format csv --columns k,n --key k --value n", "\r\nann;12\r\nbob;13", "ann\t12\nbob\t13\n"),
                Arguments.of("--value-type long", "3.2E+01\n32.0", "32\n32\n"),
                Arguments.of("--format jsonl --value p", "{\"p\":100.0}", "100.0\n"),
                Arguments.of("--format csv", "a;b, c\nx;1,5", "{\"a\":\"x\",\"b, c\":\"1,5\"}\n"),
                Arguments.of("--format csv --value a", "a\n\" x\"", " x\n"),
                Arguments.of("--key-separator \\t --value-type long", "a\t7\nb\t-1\n", "a\t7\nb\t-1\n"),
                Arguments.of("--format jsonl --key /u/id", "{\"u\": {\"id\": 1}}\n\n", "1\t{\"u\": {\"id\": 1}}\n"),
                Arguments.of("--format jsonl --key k --value v", "{\"k\":\"a\",\"v\":null}", "a\tnull\n"),
                Arguments.of(
                        "--format csv", "sep=;\nid;text\n007;\"a;\nb\"\n\n", "{\"id\":\"007\",\"text\":\"a;\\nb\"}\n"),
                Arguments.of("--format csv --key id --value n", "Title\n\nN\tx\tID\n1\t\ta\n", "a\t1\n"));
    }

    @ParameterizedTest
    @MethodSource("validInputs")
    @Tag("slow")
    void producedInput_isConsumed(String options, String input, String expected) {
        Result produced = run("produce t " + options, input);

        assertThat(produced.exitCode).as(produced.err).isZero();
        assertThat(succeed("consume t")).isEqualTo(expected);
    }

    static Stream<Arguments> invalidFiles() {
        return Stream.of(
                Arguments.of("f.csv", "a,b\n\"1\n\",2\n\n3\n", "f.csv:5: expected 2 columns, found 1"),
                Arguments.of("f.csv", "a,b\n1,2\n\"3,4\n5,6\n", "f.csv:3: a quoted field is not closed"),
                Arguments.of("f.csv", "a,a\n1,2\n", "f.csv:1: the header has column a twice"),
                Arguments.of("f.csv", "Report,\na,b\n", "f.csv:1: this looks like a title"),
                Arguments.of("f.jsonl", "{}\n{} {}\n", "f.jsonl:2: expected one JSON value per line"),
                Arguments.of(
                        "f.txt",
                        "one\nwörld\n",
                        "f.txt:2: the text is not valid UTF-8; name its encoding, for example with --encoding"),
                Arguments.of("f.json", "[\n{},\n{\"k\": \"wörld\"}]", "f.json:3: the text is not valid UTF-8"),
                Arguments.of("f.json", "[\n{},\n{", "f.json:3: invalid JSON: Unexpected end-of-input"),
                Arguments.of("f.json", "[NaN]", "Non-standard token 'NaN'" + System.lineSeparator()),
                Arguments.of("f.jsonl", "[\n{}]", "use --format json"));
    }

    @ParameterizedTest
    @MethodSource("invalidFiles")
    @Tag("slow")
    void invalidFile_isReportedWithItsLine_andNothingIsWritten(String name, String content, String message)
            throws IOException {
        Result result = run(
                "produce t",
                "",
                Files.writeString(directory.resolve(name), content, StandardCharsets.ISO_8859_1)
                        .toString());

        assertThat(result.err).contains(message).doesNotContain("REDACTED");
        assertThat(result.exitCode).isEqualTo(2);
        assertThat(succeed("consume t")).isEmpty();
    }

    @Test
    void invalidLineOfStandardInput_endsAfterTheLinesBeforeIt() {
        assertThat(run("produce t --value-type int", "1\ntwo\n3\n").err)
                .contains("records committed: 1", "standard input:2: 'two' is not of type int");
        assertThat(succeed("consume t --value-type int")).isEqualTo("1\n");
    }

    @ParameterizedTest
    @CsvSource({"lines, 'a\n'", "jsonl, '{}\n'", "csv, 'a,b\n1,2\n'"})
    void typedLine_isCommittedBeforeTheNextIsAwaited(String format, String typed) {
        List<String> visibleWhileWaiting = new ArrayList<>();
        InputStream keyboard =
                new SequenceInputStream(new ByteArrayInputStream(typed.getBytes(UTF_8)), new InputStream() {
                    @Override
                    public int read() {
                        visibleWhileWaiting.add(succeed("consume t"));
                        return -1;
                    }

                    @Override
                    public int read(byte[] buffer, int offset, int length) {
                        return read();
                    }
                });

        run("produce t --format " + format, keyboard);

        assertThat(visibleWhileWaiting).singleElement().asString().hasLineCount(1);
    }

    @Test
    void jsonOutput_hasTheTimestampOfTheInput() {
        run("produce t --format csv --timestamp at --value v", "at,v\n1970-01-01T01:00:02+01:00,x\n1970-01-02,y\n");

        assertThat(succeed("consume t --format jsonl --follow -n 1"))
                .isEqualTo(
                        "{\"partition\":0,\"offset\":0,\"timestamp\":2000,\"key\":null,\"value\":\"x\",\"headers\":[]}\n");
        assertThat(succeed("consume t --format jsonl")).contains("86400000");
    }

    @Test
    void jsonFileWithAnIndentedArray_givesOneRecordForEachElement() throws IOException {
        Path file =
                Files.writeString(directory.resolve("f.json"), "[\n  {\n    \"k\": \"a\"\n  },\n  {\"k\": \"b\"}\n]\n");

        succeed("produce t --key k", file.toString());

        assertThat(succeed("consume t")).isEqualTo("a\t{\"k\":\"a\"}\nb\t{\"k\":\"b\"}\n");
    }

    @Test
    void csvWithoutAHeader_getsOneWarningThatNamesTheOption() throws IOException {
        String file = Files.writeString(directory.resolve("f.csv"), "ann,12\nbob,13\n")
                .toString();

        assertThat(run("produce t", "", file).err).containsOnlyOnce("--columns").contains("f.csv:1");
        assertThat(run("produce t --key name", "", file).err).contains("the header lacks name", "--columns");
        assertThat(run("produce t --format csv", "name,q1\nbob,13").err).doesNotContain("warning");
    }

    @ParameterizedTest
    @CsvSource({
        "1767225600, s",
        "1767225600.0, s",
        "1.7672256E+09, s",
        "1767225600000000, us",
        "1767225600000000000, ns",
        "20260101, date",
        "202601010000, date",
        "20260101000000, date"
    })
    @Tag("slow")
    void timestampThatIsNotEvidentlyInMilliseconds_needsItsUnit(String time, String unit) {
        String command = "produce t --format csv --timestamp at";

        Result refused = run(command, "at\n" + time);
        run(command + " --timestamp-unit " + unit, "at\n" + time);
        run(command, "at\n1767225600000");

        assertThat(refused.err).contains("standard input:2", "--timestamp-unit");
        assertThat(refused.exitCode).isEqualTo(2);
        assertThat(succeed("consume t --format jsonl").lines())
                .hasSize(2)
                .allMatch(line -> line.contains("\"timestamp\":1767225600000,"));
    }

    @Test
    void lagAndTransactions_showWhatWasCommitted() {
        run("produce t", "a\nb\nc\n");
        succeed(
                "reset --application-id app --new-application --input-topics t --to-offset 1 --state-dir",
                directory.toString());

        assertThat(succeed("lag")).containsPattern("app +t +0 +1 +4 +3");
        assertThat(succeed("transactions")).containsPattern("app-reset .* CompleteCommit");
        assertThat(succeed("transactions --open")).hasLineCount(1);
        assertThat(succeed("transactions --repair t")).contains("topic t lacks no marker");
        assertThat(run("transactions --repair t --commit 0=1", "").err).contains("skips no markers");
        assertThat(run("transactions --abort 0=1", "").err).contains("need --repair");
    }

    @Test
    void damagedLog_isRepairedIntoANewDirectory() throws IOException {
        address = "embedded:" + directory.resolve("data");
        succeed("topics create t");
        run("produce t", "kept\n");
        Files.delete(directory.resolve("data/log/CURRENT"));
        assertThat(run("consume t", "").err).contains("repair");

        succeed("repair", directory.resolve("repaired").toString());

        address = "embedded:" + directory.resolve("repaired");
        assertThat(succeed("consume t")).isEqualTo("kept\n");
    }

    @Test
    void directoryWithoutALog_getsNone() {
        address = "embedded:" + directory;

        assertThat(run("topics list", "").err).contains("there is no log in " + directory);
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "consume x | topic x does not exist",
                "consum t | Did you mean consume?",
                "produce | specify one topic",
                "produce --topic t nowhere.txt | cannot read nowhere.txt",
                "produce t --key id | need --format",
                "topics create u --partitions 0 | whole number from 1",
                "topics create --topic= | needs a value",
                "lag --group g | no committed offsets",
                "backup copy | embedded:DIR"
            })
    void invalidArguments_areExplained(String command, String message) {
        Result result = run(command, "");

        assertThat(result.err).contains(message);
        assertThat(result.exitCode).isEqualTo(2);
    }

    private String succeed(String command, String... paths) {
        Result result = run(command, "", paths);
        assertThat(result.exitCode).as(result.err).isZero();
        return result.out;
    }

    private Result run(String command, String input, String... paths) {
        return run(command, new ByteArrayInputStream(input.getBytes(UTF_8)), paths);
    }

    private Result run(String command, InputStream in, String... paths) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] args = Stream.of(command.split(" "), paths, new String[] {"-b", address})
                .flatMap(Stream::of)
                .toArray(String[]::new);
        int exitCode = Streamwright.run(
                new StandardStreams(in, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8)), args);
        return new Result(exitCode, out.toString(UTF_8).replace(System.lineSeparator(), "\n"), err.toString(UTF_8));
    }

    private record Result(int exitCode, String out, String err) {}
}
