package io.streamwright.released;

import com.google.common.reflect.ClassPath;
import java.io.IOException;
import java.util.Set;

/** Prints the API list of the build on the class path. The arguments are the public packages. */
final class ApiListWriter {
    private ApiListWriter() {}

    public static void main(String[] args) throws IOException {
        Set<String> packages = Set.of(args);
        ClassPath.from(ApiListWriter.class.getClassLoader()).getAllClasses().stream()
                .filter(type -> packages.contains(type.getPackageName()))
                .map(ClassPath.ClassInfo::getName)
                .flatMap(type ->
                        Release.apiOf(
                                type,
                                member -> member.getDeclaringClass().getName().equals(type))
                                .stream())
                .sorted()
                .forEach(System.out::println);
    }
}
