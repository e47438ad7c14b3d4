package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiParameter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares the public and protected API of the replacement jars with that of Kafka Streams, using japicmp. */
final class BinaryCompatibilityTest {
    private static final Path EXCLUSIONS = Path.of("../../../docs/from-kafka-streams/replacement-exclusions.txt");

    private final Set<String> breaks = new TreeSet<>();

    @Test
    void publicApi_breaksOnlyInTheListedMembers() throws IOException {
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(classPath(Jars.KAFKA_STREAMS));
        options.setNewClassPath(classPath(Jars.REPLACEMENT));

        List<JApiClass> api = new JarArchiveComparator(options)
                .compare(archives(Jars.KAFKA_STREAMS), archives(Jars.REPLACEMENT)).stream()
                        .filter(BinaryCompatibilityTest::isApiOfKafkaStreams)
                        .toList();
        api.forEach(this::collectBreaks);

        List<String> exclusions = Files.readAllLines(EXCLUSIONS).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        assertThat(api).hasSizeGreaterThan(250);
        assertThat(exclusions).as("each has a reason").allMatch(line -> line.contains(" # "));
        assertThat(breaks)
                .containsExactlyInAnyOrderElementsOf(exclusions.stream()
                        .map(line -> line.replaceFirst(" # .*", ""))
                        .toList());
    }

    private static List<String> classPath(List<Path> jars) {
        return Jars.withDependencies(jars).stream().map(Path::toString).toList();
    }

    private static List<JApiCmpArchive> archives(List<Path> jars) {
        return jars.stream()
                .map(jar -> new JApiCmpArchive(jar.toFile(), "4.4.0"))
                .toList();
    }

    private static boolean isApiOfKafkaStreams(JApiClass type) {
        return !type.getFullyQualifiedName().contains(".internals.")
                && type.getAccessModifier()
                        .getOldModifier()
                        .filter(access -> access == AccessModifier.PUBLIC || access == AccessModifier.PROTECTED)
                        .isPresent();
    }

    private void collectBreaks(JApiClass type) {
        String name = type.getFullyQualifiedName().replace("org.apache.kafka.streams.", "");
        collect(name, type);
        collect(name, type.getSuperclass());
        type.getInterfaces().forEach(parent -> collect(name + ":" + simple(parent.getFullyQualifiedName()), parent));
        type.getFields().forEach(field -> collect(name + "." + field.getName(), field));
        type.getMethods().forEach(method -> collect(name + "." + method.getName() + parameters(method), method));
        type.getConstructors().forEach(constructor -> collect(name + parameters(constructor), constructor));
    }

    private static String parameters(JApiBehavior call) {
        return call.getParameters().stream()
                .map(JApiParameter::getType)
                .map(BinaryCompatibilityTest::simple)
                .collect(Collectors.joining(",", "(", ")"));
    }

    private static String simple(String className) {
        return className.substring(className.lastIndexOf('.') + 1);
    }

    private void collect(String name, JApiCompatibility element) {
        for (JApiCompatibilityChange change : element.getCompatibilityChanges()) {
            // The DSL's overloads are default methods here. japicmp reports that, although callers and implementations
            // link as before (JLS 13.5).
            if (!change.isBinaryCompatible()
                    && change.getType() != JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT) {
                breaks.add(name.replaceFirst("(\\$InternalConfig).*", "$1"));
            }
        }
    }
}
