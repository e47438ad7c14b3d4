package io.streamwright.porting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PortSourcesTest {

    @TempDir
    private Path project;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private int run(String... arguments) {
        var out = new PrintStream(printed, true, UTF_8);
        return PortSources.run(List.of(arguments), out, out);
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(project.resolve(name).getParent());
        return Files.writeString(project.resolve(name), text, ISO_8859_1);
    }

    @Test
    @Tag("process")
    void documentedCommand_runsWithoutABuild() throws Exception {
        Path file = write("my app/A.java", "import org.apache.kafka.streams.test.TestRecord;");
        String source = "src/main/java/io/streamwright/porting/PortSources.java";

        Process command = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        source,
                        project.toString())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(command.getInputStream().readAllBytes(), UTF_8)).contains("1 of 1 files changed");
        assertThat(command.waitFor()).isZero();
        assertThat(file).hasContent("import io.streamwright.testing.TestRecord;");
        assertThat(Path.of("../docs/from-kafka-streams/porting.md"))
                .content(UTF_8)
                .contains("java streams-runtime/" + source);
        assertThat(Path.of("../pom.xml")).content(UTF_8).contains("<version>" + PortSources.VERSION);
    }

    @Test
    void wildcardImport_isExpandedWhileLiteralsAndEncodingStay() throws IOException {
        Path file = write(
                "src/build/A.java",
                "import org.apache.kafka.streams.*;\r\n// caf\u00e9's\r\nKafkaStreams a = MyKafkaStreams.of('\"', \"KafkaStreams\", KafkaStreams.State.ERROR);");

        assertThat(run(project.toString())).isZero();
        assertThat(run(project.toString())).isZero();

        assertThat(file)
                .content(ISO_8859_1)
                .isEqualTo(
                        "import io.streamwright.*;\r\nimport io.streamwright.runtime.StreamsApp;\r\n// caf\u00e9's\r\n"
                                + "StreamsApp a = MyKafkaStreams.of('\"', \"KafkaStreams\", StreamsApp.State.ERROR);");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            A.java | import static @.KafkaStreams.State.*; | import static io.streamwright.runtime.StreamsApp.State.*;
            A.java | import @.KafkaStreams;class StreamsApp { KafkaStreams s; } | class StreamsApp { io.streamwright.runtime.StreamsApp s; }
            A.java | import @.examples.Demo; | import @.examples.Demo;
            A.java | import @.test.*; TestRecord r; | import io.streamwright.testing.TestRecord; TestRecord r;
            A.java | @.kstream.internals.TimeWindow w; | io.streamwright.kstream.TimeWindow w;
            A.java | new @.errors.ProductionExceptionHandler() {} | new io.streamwright.errors.ProductionExceptionHandler.Legacy() {}
            A.java | class A { void f(int a, @.errors.ProductionExceptionHandler h); } | class A { void f(int a, io.streamwright.errors.ProductionExceptionHandler h); }
            A.kt | class A(val n: Int) : B, @.errors.ProcessingExceptionHandler { | class A(val n: Int) : B, io.streamwright.errors.ProcessingExceptionHandler.Legacy {
            A.scala | import @.{KafkaStreams} | import io.streamwright.runtime.StreamsApp
            a.yml | handler: @.errors.LogAndFailExceptionHandler | handler: io.streamwright.errors.LogAndFailExceptionHandler
            build.gradle.kts | api("org.apache.kafka:kafka-streams:${v("k")}") | api("io.streamwright:streams-runtime:#")
            build.gradle | api group: 'org.apache.kafka', name: 'kafka-streams', version: v | api "io.streamwright:streams-runtime:#"
            """)
    void line_isPorted(String file, String before, String after) {
        assertThat(PortSources.port(Path.of(file), before.replace("@", "org.apache.kafka.streams")))
                .isEqualTo(after.replace("@", "org.apache.kafka.streams").replace("#", PortSources.VERSION));
    }

    @Test
    void pom_getsOneDependencyForLibraryAndDriver() {
        String clients = dependency("org.apache.kafka", "kafka-clients", "${kafka}");
        String pom = clients
                + dependency("org.apache.kafka", "kafka-streams", "${kafka}")
                + dependency("org.apache.kafka", "kafka-streams-test-utils", "4.4.0");

        assertThat(PortSources.port(Path.of("pom.xml"), pom))
                .isEqualTo(clients + dependency("io.streamwright", "streams-runtime", PortSources.VERSION));
    }

    private static String dependency(String group, String artifact, String version) {
        return "\n<dependency>\n <groupId>%s</groupId>\n <artifactId>%s</artifactId>\n <version>%s</version>\n</dependency>"
                .formatted(group, artifact, version);
    }

    @Test
    void internalClass_isReportedWithItsLine() throws IOException {
        write("A.java", "\nimport org.apache.kafka.streams.state.internals.RocksDBStore;");

        assertThat(run(project.toString())).isEqualTo(1);
        assertThat(printed.toString(UTF_8)).contains("A.java:2: needs Kafka Streams itself");
    }

    @Test
    void loggerNamesCommentsAndOwnArtifactId_needNoChange() throws IOException {
        String internal = "org.apache.kafka.streams.processor.internals.StreamThread";
        write("log4j.properties", "log4j.logger.%s=WARN, out\n# uses %<s\nlogger.a.name = %<s".formatted(internal));
        write("application.yml", "logging:\n  level:\n    %s: debug".formatted(internal));
        write("logback.xml", "<logger level='warn'\n name='%s'/>\n<!--\n %<s -->".formatted(internal));
        write("A.java", "// %s\n/**\n * %<s\n */ Object log = getLogger(\"%<s\");".formatted(internal));
        write("build.gradle", "// implementation 'org.apache.kafka:kafka-streams-scala_2.13'");
        write("pom.xml", "<artifactId>kafka-streams</artifactId>" + dependency("com.example", "kafka-streams", "1"));

        assertThat(run(project.toString())).as(printed.toString(UTF_8)).isZero();
    }

    @Test
    void internalsNextToAComment_areReported() throws IOException {
        String internal = "org.apache.kafka.streams.state.internals.RocksDBStore";
        write("A.java", "/*\n*/ String url = \"http://a\"; %s store; // a logger".formatted(internal));
        write("a.properties", "# a\nstore=" + internal);
        write("pom.xml", dependency("org.apache.kafka", "kafka-streams-scala_2.13", "1"));

        assertThat(run(project.toString())).isEqualTo(1);
        assertThat(printed.toString(UTF_8)).contains("A.java:2: needs", "a.properties:2: needs", "pom.xml:4: needs");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
    void linkedDirectory_isNotChanged() throws IOException {
        String text = "import org.apache.kafka.streams.Topology;";
        Path outside = write("other/A.java", text);
        Path app = Files.createDirectory(project.resolve("app"));
        Files.createSymbolicLink(app.resolve("src"), outside.getParent());

        assertThat(run(app.toString())).isZero();

        assertThat(outside).hasContent(text);
    }

    @Test
    void dryRunWrongOptionAndBuildOutput_changeNothing() throws IOException {
        String text = "import org.apache.kafka.streams.Topology;";
        Path outside = write("other/A.java", text);
        Path generated = write("app/target/A.java", text);
        Files.createDirectory(project.resolve("app/src"));

        assertThat(run("--dry-run", project.toString())).isZero();
        assertThat(run("--dryrun", project.toString())).isEqualTo(2);
        assertThat(run(project.resolve("app").toString())).isZero();

        assertThat(outside).hasContent(text);
        assertThat(generated).hasContent(text);
    }
}
