package io.streamwright.suite;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Kafka Streams or the replacement, on which tests run.
 *
 * @param results   the directory with each class's outcomes and log
 * @param temporary the directory for the brokers' data and the local state
 * @param selected  single tests, as {@code Class#method} or {@code Class#method[n]}, to which their classes are limited
 */
record Library(List<Path> classPath, Path results, Path temporary, List<String> selected) {
    static final String PACKAGE = "org.apache.kafka.streams.integration.";

    private static final long MAX_CLASS_MINUTES = 45;

    Map<String, Outcome> outcomes(String className) throws IOException {
        return Outcome.read(file(className));
    }

    /** Runs the selected tests of a class, or else all, and replaces its outcomes. */
    void run(String className) throws IOException, InterruptedException {
        Files.deleteIfExists(file(className));
        Files.deleteIfExists(log(className));
        List<String> tests = selectedOf(className);
        Outcome.write(
                file(className),
                fork(className, tests.isEmpty() ? List.of(id(className)) : tests)
                        .values());
    }

    List<String> selectedOf(String className) {
        return selected.stream()
                .filter(test -> test.startsWith(className + "#"))
                .toList();
    }

    /** Runs some tests of a class, and replaces only their outcomes. */
    void run(String className, Collection<Outcome> tests) throws IOException, InterruptedException {
        if (!tests.isEmpty()) {
            Map<String, Outcome> outcomes = outcomes(className);
            tests.forEach(test -> outcomes.remove(test.test()));
            outcomes.putAll(fork(className, tests.stream().map(Outcome::id).toList()));
            Outcome.write(file(className), outcomes.values());
        }
    }

    private Map<String, Outcome> fork(String className, List<String> ids) throws IOException, InterruptedException {
        Files.createDirectories(results);
        Path directory = Files.createTempDirectory(temporary, "fork");
        Path written = directory.resolve("outcomes");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx700m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=160m",
                "-Djava.io.tmpdir=" + directory,
                "-Duser.home=" + directory,
                "-cp",
                classPath.stream().map(Path::toString).collect(joining(File.pathSeparator)),
                Fork.class.getName(),
                written.toString(),
                className));
        command.addAll(ids);
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log(className).toFile()))
                .start();
        boolean finished = process.waitFor(MAX_CLASS_MINUTES, TimeUnit.MINUTES) && process.exitValue() == 0;
        process.destroyForcibly().waitFor();
        Map<String, Outcome> outcomes = Outcome.read(written);
        if (!finished || outcomes.isEmpty()) {
            outcomes.put(className, new Outcome(className, id(className), "the JVM crashed, timed out or ran no test"));
        }
        return outcomes;
    }

    private static String id(String className) {
        return "[engine:junit-jupiter]/[class:" + PACKAGE + className + "]";
    }

    private Path file(String className) {
        return results.resolve(className + ".tsv");
    }

    private Path log(String className) {
        return results.resolve(className + ".log");
    }
}
