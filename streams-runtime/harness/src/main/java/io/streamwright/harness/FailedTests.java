package io.streamwright.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the failed tests when Maven exits. Surefire names them before the output of other modules and the reactor's
 * summary, and a CI service may show only the last lines. It has no influence on the build's result.
 *
 * <p>Runs as an Ant task in Maven's JVM. It uses only the JDK, because its class loader is closed before the exit.
 */
public final class FailedTests {
    private static final Pattern REPORT = Pattern.compile(".*(surefire|failsafe)-reports.[^/]*(?<!-output)\\.txt");
    private static final Pattern FAILURE =
            Pattern.compile("(?m)^(.+) -- Time elapsed: .* <<< (?:FAILURE|ERROR)!\\R(.{0,200})");
    private static final int MAX_REPORT_DEPTH = 7;
    private static final int MAX_SHOWN = 6;

    /** Called by Ant. */
    public void execute() {
        Path root = Path.of(System.getProperty("maven.multiModuleProjectDirectory", "."));
        long startMs = ManagementFactory.getRuntimeMXBean().getStartTime();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.print(describe(root, startMs))));
    }

    /** Lists the failures in the reports that were written since {@code startMs}; empty if there are none. */
    static String describe(Path root, long startMs) {
        List<String> failures = new ArrayList<>();
        try (Stream<Path> reports = Files.find(
                root,
                MAX_REPORT_DEPTH,
                (file, attributes) -> attributes.lastModifiedTime().toMillis() >= startMs
                        && REPORT.matcher(file.toString()).matches())) {
            for (Path report : reports.sorted().toList()) {
                Matcher failure = FAILURE.matcher(new String(Files.readAllBytes(report), UTF_8));
                while (failure.find()) {
                    failures.add("%s\n    %s\n    %s\n"
                            .formatted(failure.group(1), failure.group(2), root.relativize(report)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the test reports under " + root, e);
        }
        int shown = Math.min(MAX_SHOWN, failures.size());
        return failures.isEmpty()
                ? ""
                : "\nFailed tests (" + shown + " of " + failures.size() + "):\n"
                        + String.join("", failures.subList(0, shown));
    }
}
