package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One of the example services, compiled once against Kafka Streams and then packaged with each library.
 *
 * @param withKafkaStreams the project with the dependency on Kafka Streams
 * @param withReplacement the project with the example's own pom, and the class files of the other
 */
record Example(Path withKafkaStreams, Path withReplacement) {
    static final Path EXAMPLES = Path.of("../../../examples").toAbsolutePath().normalize();

    /** Builds an example in a new directory, after applying an edit to its pom. */
    static Example build(String name, Path directory, UnaryOperator<String> edit) throws Exception {
        String pom = edit.apply(Files.readString(EXAMPLES.resolve(name).resolve("pom.xml")));
        var example = new Example(directory.resolve("kafka-streams"), directory.resolve("replacement"));

        copy(EXAMPLES.resolve(name).resolve("src"), example.withKafkaStreams.resolve("src"));
        String original = pom.replaceFirst(
                        "io.streamwright</groupId>\\s*<artifactId>.*\\s*<version>.*",
                        "org.apache.kafka</groupId><artifactId>kafka-streams</artifactId>")
                .replaceAll("(?s)<exclusions>.*?</exclusions>", "");
        assertThat(original).doesNotContain("io.streamwright");
        maven(example.withKafkaStreams, original);

        // Without sources, nothing can be compiled again.
        copy(example.withKafkaStreams.resolve("target/classes"), example.withReplacement.resolve("target/classes"));
        maven(example.withReplacement, pom);
        return example;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file));
                MoreFiles.createParentDirectories(copy);
                Files.copy(file, copy);
            }
        }
    }

    private static void maven(Path project, String pom) throws Exception {
        Files.writeString(project.resolve("pom.xml"), pom);
        List<String> command =
                List.of("mvn", "-B", "package", "-Dmaven.test.skip", "-Dmaven.repo.local=" + Jars.path("repository"));
        try (Child build = Child.start(project, "maven", command)) {
            build.awaitSuccess();
        }
    }
}
