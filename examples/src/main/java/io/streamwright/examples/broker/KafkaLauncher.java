package io.streamwright.examples.broker;

import io.streamwright.cli.launch.UsageException;
import java.io.File;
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

    private static final List<String> LOG_OPTIONS = List.of(
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");

    private KafkaLauncher() {}

    /** Returns a process builder that runs a main class with only the broker's class path. */
    public static ProcessBuilder process(String mainClass, List<String> arguments) {
        return process(JVM_OPTIONS, classPath(), mainClass, arguments);
    }

    /** Returns a process builder that runs {@link BrokerMain} with a broker's class path. */
    static ProcessBuilder broker(List<String> jvmOptions, String classPath, List<String> arguments) {
        return process(jvmOptions, classes() + File.pathSeparator + classPath, BrokerMain.class.getName(), arguments);
    }

    private static ProcessBuilder process(
            List<String> jvmOptions, String classPath, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(LOG_OPTIONS);
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Reads the broker's class path from a file that the build writes next to the classes directory. */
    public static String classPath() {
        Path written = classes().resolveSibling("broker.classpath");
        try {
            return Files.readString(written);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read the broker's class path from " + written + ": build the examples with examples/run",
                    e);
        }
    }

    /**
     * Returns the class path of a release of Kafka, which Maven fetches the first time.
     *
     * @param home the project's directory
     * @throws UsageException if Maven cannot fetch that version
     */
    public static String classPath(String version, Path home) throws IOException, InterruptedException {
        if (!version.matches("[0-9]+(\\.[0-9]+){2}")) {
            throw new UsageException("'" + version + "' is not a version of Kafka, such as 3.9.2");
        }
        Path written = classes().resolveSibling("broker-" + version + ".classpath");
        if (!Files.exists(written)) {
            Path log = written.resolveSibling("broker-" + version + ".log");
            Process maven = new ProcessBuilder(
                            "mvn",
                            "--batch-mode",
                            "--non-recursive",
                            "-Dquick",
                            "-Dkafka.broker.version=" + version,
                            "-Dkafka.broker.file=" + written,
                            "antrun:run@write-broker-class-path")
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            if (maven.waitFor() != 0) {
                throw new UsageException("Maven could not fetch Kafka " + version + "; its messages are in " + log);
            }
        }
        return Files.readString(written);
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
