package io.streamwright.examples.broker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Launches the Kafka broker and its tools in separate JVMs, since they are not on our class path. */
public final class KafkaLauncher {
    /** Options for a small footprint and fast startup. */
    static final List<String> JVM_OPTIONS = List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private KafkaLauncher() {}

    /** Returns a process builder that runs a main class with only the broker's class path. */
    public static ProcessBuilder process(String mainClass, List<String> arguments) {
        return process(JVM_OPTIONS, classPath(), mainClass, arguments);
    }

    /** Returns a process builder that runs a class of this module with the broker's class path added. */
    static ProcessBuilder process(List<String> jvmOptions, Class<?> mainClass, List<String> arguments) {
        return process(
                jvmOptions,
                classes() + System.getProperty("path.separator") + classPath(),
                mainClass.getName(),
                arguments);
    }

    private static ProcessBuilder process(
            List<String> jvmOptions, String classPath, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=info", "-cp", classPath, mainClass));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Reads the broker's class path from a file that the build writes next to the classes directory. */
    private static String classPath() {
        Path written = classes().resolveSibling("broker.classpath");
        try {
            return Files.readString(written);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read the broker's class path from " + written + ": build the examples with examples/run",
                    e);
        }
    }

    private static Path classes() {
        try {
            return Path.of(KafkaLauncher.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot locate the classes of the examples", e);
        }
    }
}
