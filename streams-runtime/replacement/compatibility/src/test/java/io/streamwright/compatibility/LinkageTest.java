package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class LinkageTest {
    /** Lists classes of the engine of Kafka Streams for ahead-of-time compilation, and is not loaded otherwise. */
    private static final String NATIVE_IMAGE_HINTS =
            "org/springframework/cloud/stream/binder/kafka/streams/aot/KafkaStreamsBinderRuntimeHints ";

    static List<Path> frameworks() throws IOException {
        try (Stream<Path> jars = Files.list(Jars.path("frameworks"))) {
            return jars.sorted().toList();
        }
    }

    static List<Path> relocated() {
        return Stream.concat(Jars.REPLACEMENT.stream(), Stream.of(Jars.path("replacement.inspector")))
                .toList();
    }

    /** Some references do not link against Kafka Streams 4.4.0 either, or lead into the framework's dependencies. */
    @ParameterizedTest
    @MethodSource("frameworks")
    void framework_linksAsItDoesAgainstKafkaStreams(Path framework) throws IOException {
        try (var theirs = new Linker(framework, Jars.KAFKA_STREAMS);
                var ours = new Linker(framework, Jars.REPLACEMENT)) {
            assertThat(theirs.references()).isPositive();
            assertThat(ours.errors())
                    .filteredOn(error -> !error.startsWith(NATIVE_IMAGE_HINTS))
                    .isSubsetOf(theirs.errors());
        }
    }

    @ParameterizedTest
    @MethodSource("relocated")
    void relocatedClasses_keepTheirAccessToEachOther(Path jar) throws IOException {
        try (var linker = new Linker(jar, Jars.REPLACEMENT)) {
            assertThat(linker.references()).isPositive();
            assertThat(linker.errors()).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("relocated")
    void relocatedClasses_passVerification(Path jar) throws Exception {
        for (String name : Linker.classNames(jar)) {
            assertThat(name).startsWith("org/apache/kafka/streams/");
            // Reflection on the members makes the JVM link the class.
            assertThat(Class.forName(name.replace('/', '.'), false, getClass().getClassLoader())
                            .getDeclaredMethods())
                    .isNotNull();
        }
    }

    @Test
    void mergedPackages_haveNoTwoClassesOfOneName() throws IOException {
        assertThat(originalClasses().map(name -> name.replaceFirst("/(runtime|testing)/(?=[A-Z])", "/")))
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    @Test
    void everyClassOfTheLibrary_isRelocated() throws IOException {
        Set<String> relocated = new HashSet<>();
        for (Path jar : Jars.REPLACEMENT) {
            Linker.classNames(jar).forEach(name -> relocated.add(simpleName(name)));
        }

        assertThat(originalClasses()
                        .map(LinkageTest::simpleName)
                        .filter(name -> !relocated.contains(name))
                        .map(name -> name.replaceFirst("\\$.*", ""))
                        .distinct())
                .as("the classes with another name, and the port command")
                .containsExactlyInAnyOrder(
                        "StreamsApp",
                        "LegacyMockProcessorContext",
                        "StoreTableConfig",
                        "TableWithSerdes",
                        "PortSources");
    }

    private static Stream<String> originalClasses() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path jar : Jars.withDependencies(List.of())) {
            if (jar.getFileName().toString().matches("streams-(api|runtime)-.*jar")) {
                names.addAll(Linker.classNames(jar));
            }
        }
        return names.stream();
    }

    private static String simpleName(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    @Test
    void jarThatUsesInternals_doesNotLink() throws IOException {
        try (var linker = new Linker(Jars.path("kafka.test-utils"), Jars.REPLACEMENT)) {
            assertThat(linker.errors())
                    .anyMatch(error -> error.contains("needs the class"))
                    .anyMatch(error -> error.contains("cannot use"));
        }
    }
}
