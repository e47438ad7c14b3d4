package io.streamwright.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.google.common.io.Resources;
import com.google.common.reflect.TypeToken;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Gives access to the API lists and archives of released builds. The JDBC module's tests get this class from the test jar. */
final class Release {
    private Release() {}

    static void unzip(String resource, Path directory) throws IOException {
        try (var zip = new ZipInputStream(
                Resources.getResource(Release.class, resource).openStream())) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(directory.resolve(entry.getName()));
                } else {
                    Files.copy(zip, directory.resolve(entry.getName()));
                }
            }
        }
    }

    /** Creates an embedded log with some topics, for the writer of an archive. */
    static void createLog(String address, int partitions, Iterable<String> topics) {
        try (LogClient log = Logs.open(address, Map.of())) {
            topics.forEach(topic -> log.topics().create(new TopicSpec(topic, partitions, Map.of())));
        }
    }

    /** Ends the writer of an archive as a crash would. */
    static void halt() {
        Runtime.getRuntime().halt(0);
    }

    /** Returns an API list. A line is a type's binary name, optionally followed by the erased signature of a member. */
    static List<String> api(String name) throws IOException {
        return Resources.readLines(Resources.getResource(Release.class, "api-" + name + ".txt"), UTF_8);
    }

    /** Returns the lines that this build lacks. A member may have moved to a supertype. */
    static List<String> missing(List<String> lines) {
        Set<String> present = new HashSet<>();
        lines.stream()
                .map(line -> line.split(" ", 2)[0])
                .distinct()
                .forEach(type -> present.addAll(apiOf(type, member -> true)));
        return lines.stream().filter(line -> !present.contains(line)).toList();
    }

    /** Returns the lines for a type in this build, or none if user code cannot refer to the type. */
    static List<String> apiOf(String typeName, Predicate<Member> isListed) {
        Class<?> type;
        try {
            type = Class.forName(typeName, false, Release.class.getClassLoader());
        } catch (ClassNotFoundException removed) {
            return List.of();
        }
        for (Class<?> enclosing = type; enclosing != null; enclosing = enclosing.getDeclaringClass()) {
            if (!Modifier.isPublic(enclosing.getModifiers()) && !Modifier.isProtected(enclosing.getModifiers())) {
                return List.of();
            }
        }
        List<String> lines = new ArrayList<>(List.of(typeName));
        for (Member member : membersOf(type)) {
            if (isAccessible(member, type) && isListed.test(member)) {
                lines.add(typeName + " " + signature(member));
            }
        }
        return Collections.unmodifiableList(lines);
    }

    private static List<Member> membersOf(Class<?> type) {
        List<Member> members = new ArrayList<>(List.of(type.getDeclaredConstructors()));
        for (Class<?> supertype : TypeToken.of(type).getTypes().rawTypes()) {
            if (supertype != Object.class) {
                members.addAll(List.of(supertype.getDeclaredMethods()));
                members.addAll(List.of(supertype.getDeclaredFields()));
            }
        }
        return members;
    }

    private static boolean isAccessible(Member member, Class<?> type) {
        boolean bySubclass = Modifier.isProtected(member.getModifiers()) && !Modifier.isFinal(type.getModifiers());
        return !member.isSynthetic() && (Modifier.isPublic(member.getModifiers()) || bySubclass);
    }

    private static String signature(Member member) {
        String prefix = Modifier.isStatic(member.getModifiers()) ? "static " : "";
        if (member instanceof Field field) {
            return prefix + field.getType().getTypeName() + " " + field.getName();
        }
        String name =
                member instanceof Method method ? method.getReturnType().getTypeName() + " " + method.getName() : "new";
        return Arrays.stream(((Executable) member).getParameterTypes())
                .map(Class::getTypeName)
                .collect(joining(",", prefix + name + "(", ")"));
    }
}
