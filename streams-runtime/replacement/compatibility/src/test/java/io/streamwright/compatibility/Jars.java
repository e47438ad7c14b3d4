package io.streamwright.compatibility;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The jars under test, whose paths Maven passes in system properties. */
final class Jars {
    static final List<Path> KAFKA_STREAMS = List.of(path("kafka.library"), path("kafka.test-utils"));
    static final List<Path> REPLACEMENT = List.of(path("replacement.library"), path("replacement.test-utils"));

    private Jars() {}

    /** Returns the jars, followed by the class path of the tests without the replacement jars. */
    static List<Path> withDependencies(List<Path> jars) {
        Stream<Path> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> !entry.getFileName().toString().startsWith("streamwright-kafka-streams"));
        return Stream.concat(jars.stream(), others).toList();
    }

    static Path path(String property) {
        return Path.of(Objects.requireNonNull(System.getProperty(property), property));
    }
}
