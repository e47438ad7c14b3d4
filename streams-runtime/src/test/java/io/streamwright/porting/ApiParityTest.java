package io.streamwright.porting;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.TypeToken;
import java.io.File;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the public and protected API of Kafka Streams, deprecated members included, with its ported names. */
final class ApiParityTest {

    private final Set<String> missing = new TreeSet<>();
    private final Set<String> notDeprecated = new TreeSet<>();
    private int total;

    @Test
    void publicApi_lacksOnlyTheListedExclusions() throws Exception {
        for (Class<?> inJar :
                List.of(org.apache.kafka.streams.Topology.class, org.apache.kafka.streams.TopologyTestDriver.class)) {
            try (var jar = new JarFile(new File(
                    inJar.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
                for (JarEntry entry : Collections.list(jar.entries())) {
                    if (entry.getName().matches("org/apache/kafka/streams/(?!.*internals/).*\\.class")) {
                        compare(load(entry.getName().replace(".class", "").replace('/', '.')));
                    }
                }
            }
        }
        List<String> exclusions =
                Files.readAllLines(Path.of("../docs/from-kafka-streams/porting-exclusions.txt")).stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .toList();

        System.out.printf(
                "API parity: %d of %d classes and members, %d exclusions%n",
                total - missing.size(), total, missing.size());
        assertThat(exclusions).as("each has a reason").allMatch(line -> line.contains(" # "));
        assertThat(missing)
                .as("missing classes and members")
                .containsExactlyInAnyOrderElementsOf(exclusions.stream()
                        .map(line -> line.replaceFirst(" # .*", ""))
                        .toList());
        assertThat(notDeprecated).isEmpty();
    }

    private void compare(Class<?> theirs) {
        if (!Stream.<Class<?>>iterate(theirs, Objects::nonNull, Class::getDeclaringClass)
                .allMatch(type -> Modifier.isPublic(type.getModifiers()))) {
            return;
        }
        String name = PortSources.portNames(theirs.getName());
        if (name.endsWith("$InternalConfig")) {
            // Only the switches that tests set are declared.
            compare(name, theirs, null);
            return;
        }
        Class<?> ours;
        try {
            ours = load(name);
        } catch (ClassNotFoundException e) {
            compare(name, theirs, null);
            return;
        }
        compare(name, theirs, ours);
        Map<String, AnnotatedElement> available = members(ours);
        TypeToken.of(ours)
                .getTypes()
                .rawTypes()
                .forEach(type -> members(type).forEach((signature, member) -> {
                    if (!(member instanceof Constructor)) {
                        available.putIfAbsent(signature, member);
                    }
                }));
        members(theirs)
                .forEach((signature, member) -> compare(name + " " + signature, member, available.get(signature)));
    }

    private void compare(String name, AnnotatedElement theirs, AnnotatedElement ours) {
        total++;
        if (ours == null) {
            missing.add(name);
        } else if (theirs.isAnnotationPresent(Deprecated.class) && !ours.isAnnotationPresent(Deprecated.class)) {
            notDeprecated.add(name);
        }
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, ApiParityTest.class.getClassLoader());
    }

    private static Map<String, AnnotatedElement> members(Class<?> type) {
        Map<String, AnnotatedElement> members = new HashMap<>();
        Arrays.stream(type.getDeclaredFields())
                .filter(field -> Modifier.isPublic(field.getModifiers()))
                .forEach(field -> members.put(field.getName(), field));
        Stream.<Executable>concat(
                        Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredConstructors()))
                .filter(call ->
                        !call.isSynthetic() && (call.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
                .forEach(call -> members.put(signature(call), call));
        return members;
    }

    /** An internal parameter type counts as missing, even where the porting command knows a replacement. */
    private static String signature(Executable call) {
        return (call instanceof Constructor ? "<init>" : call.getName())
                + Arrays.stream(call.getParameterTypes())
                        .map(Class::getTypeName)
                        .map(name -> name.contains(".internals.")
                                ? name.replace("org.apache.kafka.streams", "io.streamwright")
                                : PortSources.portNames(name))
                        .collect(Collectors.joining(",", "(", ")"));
    }
}
