package io.streamwright.compatibility;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Compares the test results that {@code .ci/survey} has collected. It runs from this source file, with only the JDK. */
public final class SurveyReport {
    private static final String PASSED = "passed";
    private static final String SKIPPED = "skipped";
    private static final int MAX_REASON_LENGTH = 240;

    /** A line of the JVM's log for a class from a jar of either library. */
    private static final Pattern LOADED = Pattern.compile("org\\.apache\\.kafka\\.streams\\.\\S+ source: "
            + ".*/((?:streamwright-)?kafka-streams-(?:test-utils-)?\\d[^/]*\\.jar)");

    private SurveyReport() {}

    /** Exits with 1 if a test passes only on Kafka Streams, and with 2 if the results are not valid. */
    public static void main(String[] arguments) {
        try {
            System.exit(print(Path.of(arguments[0]), System.out) ? 0 : 1);
        } catch (IOException e) {
            System.err.println(".ci/survey: " + e.getMessage());
            System.exit(2);
        }
    }

    /**
     * Prints the totals and differences, and lists the classes to repeat in the file {@code differing}.
     *
     * @return false if a test passes only on Kafka Streams
     */
    static boolean print(Path results, PrintStream out) throws IOException {
        out.println("logs and reports: " + results);
        Map<Case, String> theirs = read(results.resolve("kafka-streams"), "kafka-streams-", out);
        if (!Files.exists(results.resolve("replacement-1"))) {
            return true;
        }
        Map<Case, String> ours = new LinkedHashMap<>();
        for (int run = 1; Files.exists(results.resolve("replacement-" + run)); run++) {
            ours.putAll(read(results.resolve("replacement-" + run), "streamwright-", out));
        }

        int both = 0;
        Set<String> differing = new TreeSet<>();
        for (Map.Entry<Case, String> baseline : theirs.entrySet()) {
            Case test = baseline.getKey();
            String outcome = ours.getOrDefault(test, ours.getOrDefault(test.wholeClass(), "did not run"));
            if (outcome.equals(PASSED) && baseline.getValue().equals(PASSED)) {
                both++;
            } else if (outcome.equals(PASSED)) {
                out.printf("passes only on the replacement: %s%n    %s%n", test.label(), baseline.getValue());
            } else if (baseline.getValue().equals(PASSED)) {
                out.printf("passes only on Kafka Streams: %s%n    %s%n", test.label(), outcome);
                differing.add(test.className().replaceFirst("\\$.*", ""));
            }
        }
        out.printf(
                "the replacement passes %d of the %d tests that pass on Kafka Streams%n", both, count(theirs, PASSED));
        Files.writeString(results.resolve("differing"), String.join(",", differing));
        return differing.isEmpty();
    }

    /** Returns the outcomes of one run, which must have loaded the library only from jars with the given prefix. */
    private static Map<Case, String> read(Path run, String jarPrefix, PrintStream out) throws IOException {
        Set<String> jars = loadedJars(run);
        if (jars.isEmpty() || !jars.stream().allMatch(jar -> jar.startsWith(jarPrefix))) {
            throw new IOException("the tests in " + run + " loaded " + jars + " instead of " + jarPrefix + "*.jar."
                    + " They must use Kafka Streams, and the pom must not configure Surefire's class path");
        }
        Map<Case, String> outcomes = new LinkedHashMap<>();
        for (Path report : files(run, ".xml")) {
            String module =
                    run.resolve("reports").relativize(report.getParent()).toString();
            NodeList cases = testCases(report);
            for (int i = 0; i < cases.getLength(); i++) {
                var element = (Element) cases.item(i);
                var test = new Case(module, element.getAttribute("classname"), element.getAttribute("name"));
                // Cases that share a name pass only together.
                outcomes.merge(test, outcome(element), (first, next) -> first.equals(PASSED) ? next : first);
            }
        }
        long passed = count(outcomes, PASSED);
        long skipped = count(outcomes, SKIPPED);
        out.printf(
                "%s: %d passed, %d failed, %d skipped, on %s%n",
                run.getFileName(), passed, outcomes.size() - passed - skipped, skipped, String.join(" and ", jars));
        return outcomes;
    }

    private static Set<String> loadedJars(Path run) throws IOException {
        Set<String> jars = new TreeSet<>();
        for (Path log : files(run, ".classes")) {
            try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
                lines.map(LOADED::matcher).filter(Matcher::lookingAt).forEach(line -> jars.add(line.group(1)));
            }
        }
        return jars;
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private static NodeList testCases(Path report) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getElementsByTagName("testcase");
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + report + ": " + e.getMessage(), e);
        }
    }

    private static String outcome(Element test) {
        for (String tag : List.of("error", "failure")) {
            if (test.getElementsByTagName(tag).item(0) instanceof Element failure) {
                String reason =
                        (failure.getAttribute("type") + ": " + failure.getAttribute("message")).replaceAll("\\s+", " ");
                return reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH));
            }
        }
        return test.getElementsByTagName("skipped").getLength() > 0 ? SKIPPED : PASSED;
    }

    private static long count(Map<Case, String> outcomes, String outcome) {
        return outcomes.values().stream().filter(outcome::equals).count();
    }

    private record Case(String module, String className, String name) {
        /** Returns the case under which Surefire reports a failure to set up the class. */
        Case wholeClass() {
            return new Case(module, className, "");
        }

        String label() {
            return (module + " " + className + "#" + name).strip();
        }
    }
}
