package io.streamwright.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.math.Quantiles;
import io.streamwright.examples.Console;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Samples of what a JVM on Linux holds. The median of each later quarter is compared with the <i>baseline</i>, which is the median
 * of the last samples of the first quarter. Confined to the test's thread.
 */
final class Footprint {
    /** Otherwise the first sample would add a thread and a socket, and dead objects could count as live. */
    static final List<String> JVM_OPTIONS = List.of("-XX:+StartAttachListener", "-XX:MarkSweepAlwaysCompactCount=1");

    static final int QUARTERS = 4;

    private static final int BASELINE_SAMPLES = 3;
    private static final String JCMD =
            Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();

    /** In a full run, a leak of one thread or socket for each backup exceeds the tolerance. */
    enum Measure {
        ANONYMOUS_MEMORY("anonymous MiB", 24),
        LIVE_HEAP("live heap MiB", 3),
        THREADS("threads", 4),
        /** These come and go: RocksDB compacts at four files, in each of the two column families of six stores. */
        SST_FILES("open SST files", 4 * 2 * 6),
        /** Includes sockets. */
        OTHER_FILES("other open files", 6);

        private final String title;
        private final int tolerance;

        Measure(String title, int tolerance) {
            this.title = title;
            this.tolerance = tolerance;
        }
    }

    private final Map<Measure, List<Double>> samples = new EnumMap<>(Measure.class);

    /** Takes a sample, and describes it. The file gets the live objects by class, to trace a leak. */
    String sample(long pid, Path histogram) throws IOException, InterruptedException {
        // The collection comes last, since it may release memory and files.
        Path process = Path.of("/proc", Long.toString(pid));
        List<String> files = openFiles(process);
        long sstFiles = files.stream().filter(file -> file.endsWith(".sst")).count();
        String status = Files.readString(process.resolve("status"));
        return String.join(
                ", ",
                add(Measure.ANONYMOUS_MEMORY, number(status, "RssAnon:\\s+(\\d+) kB") / 1024),
                add(Measure.LIVE_HEAP, liveBytes(pid, histogram) / (1024 * 1024)),
                add(Measure.THREADS, number(status, "Threads:\\s+(\\d+)")),
                add(Measure.SST_FILES, (double) sstFiles),
                add(Measure.OTHER_FILES, (double) (files.size() - sstFiles)));
    }

    /** The name of a deleted file ends in "(deleted)", so it does not count as an SST file. */
    private static List<String> openFiles(Path process) throws IOException {
        List<String> files = new ArrayList<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    files.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException ignored) {
                    // It was closed after the listing.
                }
            }
        }
        return files;
    }

    private String add(Measure measure, double value) {
        samples.computeIfAbsent(measure, any -> new ArrayList<>()).add(value);
        return String.format(Locale.ROOT, "%s %.1f", measure.title, value);
    }

    private static double liveBytes(long pid, Path histogram) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(JCMD, Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .redirectOutput(histogram.toFile())
                .start();
        try {
            assertThat(jcmd.waitFor(CounterProcesses.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("jcmd has ended")
                    .isTrue();
        } finally {
            jcmd.destroyForcibly();
        }
        return number(Files.readString(histogram), "Total\\s+\\d+\\s+(\\d+)");
    }

    private static double number(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as("%s in %s", pattern, text).isTrue();
        return Double.parseDouble(matcher.group(1));
    }

    double maximum(Measure measure) {
        return Collections.max(samples.get(measure));
    }

    boolean isFlat(Measure measure) {
        return growth(measure) <= measure.tolerance;
    }

    private double growth(Measure measure) {
        return Collections.max(medians(measure).subList(1, QUARTERS)) - baseline(measure);
    }

    private double baseline(Measure measure) {
        List<Double> first = quarters(measure).get(0);
        return Quantiles.median().compute(first.subList(Math.max(0, first.size() - BASELINE_SAMPLES), first.size()));
    }

    private List<Double> medians(Measure measure) {
        return quarters(measure).stream()
                .map(quarter -> Quantiles.median().compute(quarter))
                .toList();
    }

    private List<List<Double>> quarters(Measure measure) {
        List<Double> all = samples.get(measure);
        return Lists.partition(all, all.size() / QUARTERS);
    }

    void print(Console console, List<Measure> checked) {
        console.printLine("median by quarter      1       2       3       4  baseline  growth  tolerance");
        for (Measure measure : Measure.values()) {
            List<Double> medians = medians(measure);
            console.printLine(
                    "%-16s %7.1f %7.1f %7.1f %7.1f %9.1f %+7.1f  %s",
                    measure.title,
                    medians.get(0),
                    medians.get(1),
                    medians.get(2),
                    medians.get(3),
                    baseline(measure),
                    growth(measure),
                    checked.contains(measure) ? Integer.toString(measure.tolerance) : "none in so short a run");
        }
    }
}
