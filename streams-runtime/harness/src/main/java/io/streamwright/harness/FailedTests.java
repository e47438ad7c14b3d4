package io.streamwright.harness;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * Names the failed tests when Maven exits. Surefire names them before the output of other modules and the reactor's
 * summary, and a CI service may show only the last lines. It has no influence on the build's result.
 *
 * <p>Runs as an Ant task in Maven's JVM. It uses only the JDK, because its class loader is closed before the exit.
 */
public final class FailedTests {
    private static final Pattern REPORT = Pattern.compile(".*(surefire|failsafe)-reports.TEST-.*\\.xml");
    private static final int MAX_MESSAGE_CHARS = 200;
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
                failures.addAll(failuresIn(report, root));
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

    private static List<String> failuresIn(Path report, Path root) throws IOException {
        List<String> failures = new ArrayList<>();
        try (InputStream in = Files.newInputStream(report)) {
            XMLStreamReader xml = XMLInputFactory.newDefaultFactory().createXMLStreamReader(in);
            String test = "";
            while (xml.hasNext()) {
                String element = xml.next() == XMLStreamConstants.START_ELEMENT ? xml.getLocalName() : "";
                if (element.equals("testcase")) {
                    test = xml.getAttributeValue(null, "classname") + "." + xml.getAttributeValue(null, "name");
                } else if (element.equals("failure") || element.equals("error")) {
                    String message =
                            xml.getElementText().split("\\R\tat ", 2)[0].replaceAll("\\s+", " ");
                    failures.add(String.join(
                            "\n    ",
                            test,
                            message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)),
                            root.relativize(report).toString().replace(File.separatorChar, '/') + "\n"));
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException("cannot parse " + report, e);
        }
        return failures;
    }
}
