package io.streamwright.examples.quakes;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.examples.Console;
import io.streamwright.examples.FileJob;
import io.streamwright.examples.LineFile;
import io.streamwright.examples.quakes.QuakeResults.Span;
import io.streamwright.log.LogClient;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import picocli.CommandLine.Command;

/** Demonstrates time windows, sessions and final results on a week of earthquakes. */
@Command(
        name = "quakes",
        header = "Aggregates out-of-order earthquakes with windows, sessions and final results.",
        description = """
                Reads the columns time_ms, id, region, mag, lat and depth_km into the topic 'quakes-by-region'. Quakes
                are reported up to a week late, and are processed by event time. The output topics are:
                  strongest-of-days  the strongest quake per region and day, with a week of grace
                  swarms             sessions of quakes at most an hour apart
                  final-counts       one count per region and day, emitted after a day of grace
                The results are checked against a batch computation; the exit code is 1 if they differ.
                A second run reads only the rows that were appended to the file, even if the first was killed.
                """)
public final class QuakesJob extends FileJob {

    private static final int SWARMS_SHOWN = 5;
    private static final DateTimeFormatter DAY = format("yyyy-MM-dd");
    private static final DateTimeFormatter MINUTE = format("yyyy-MM-dd HH:mm");

    private static DateTimeFormatter format(String pattern) {
        return DateTimeFormatter.ofPattern(pattern).withZone(ZoneOffset.UTC);
    }

    public QuakesJob(Console console) {
        super(console, QuakesTopology.APPLICATION_ID, "quakes-of-a-week.csv");
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        Launcher.quiet("dsl.operator", "error"); // late records are expected
        QuakeLines converter = new QuakeLines();
        LineFile file = input.readRows(
                QuakeLines.REQUIRED_COLUMNS,
                row -> Quake.parse(converter.toLine(row)).orElseThrow().line());
        return process(
                file,
                "quakes",
                line -> Quake.parse(line).orElseThrow().region(),
                QuakesTopology.topology(),
                QuakesTopology.TOPICS);
    }

    @Override
    protected boolean report(LogClient log) {
        QuakeResults results = QuakeResults.read(log);
        BatchQuakes batch = BatchQuakes.read(log);
        printDays(results, batch);
        printSwarms(results.swarms());
        boolean matches = results.equals(batch.results());
        console.printLine(
                "%s %,d quakes: the strongest of %,d regions and days, %,d swarms and %,d final counts %s",
                matches ? "ok:" : "FAILED:",
                batch.count(),
                results.strongest().size(),
                results.swarms().size(),
                results.finalCounts().size(),
                matches ? "match a batch computation" : "differ from a batch computation");
        return matches;
    }

    private void printDays(QuakeResults results, BatchQuakes batch) {
        SortedMap<Long, Long> finals = results.finalCountOfDays();
        console.printLine("");
        console.printLine("%-10s  %6s  %11s  %s", "day", "quakes", "final count", "strongest");
        batch.countOfDays()
                .forEach((day, quakes) -> console.printLine(
                        "%s  %,6d  %11s  %s",
                        DAY.format(Instant.ofEpochMilli(day)),
                        quakes,
                        finals.containsKey(day) ? String.format("%,d", finals.get(day)) : "open",
                        strongest(results.strongest(), day)));
        console.printLine("(final counts exclude late reports and windows that are still open)");
    }

    private static String strongest(SortedMap<Span, Quake> strongest, long day) {
        return strongest.entrySet().stream()
                .filter(entry -> entry.getKey().startMs() == day)
                .map(Map.Entry::getValue)
                .reduce(Quake::stronger)
                .map(quake -> String.format("%.1f  %s", quake.magnitude(), quake.region()))
                .orElse("");
    }

    private void printSwarms(SortedMap<Span, Swarm> swarms) {
        console.printLine("");
        console.printLine("%-16s  %-16s  %6s  %9s  %s", "first", "last", "quakes", "strongest", "region of the swarm");
        swarms.entrySet().stream()
                .sorted(Comparator.comparingLong(
                        (Map.Entry<Span, Swarm> swarm) -> -swarm.getValue().quakes()))
                .limit(SWARMS_SHOWN)
                .forEach(swarm -> console.printLine(
                        "%s  %s  %,6d  %9.1f  %s",
                        MINUTE.format(Instant.ofEpochMilli(swarm.getKey().startMs())),
                        MINUTE.format(Instant.ofEpochMilli(swarm.getKey().endMs())),
                        swarm.getValue().quakes(),
                        magnitude(swarm.getValue()),
                        swarm.getKey().region()));
        console.printLine("");
    }

    private static double magnitude(Swarm swarm) {
        Quake strongest = swarm.strongest();
        return strongest == null ? Double.NaN : strongest.magnitude();
    }
}
