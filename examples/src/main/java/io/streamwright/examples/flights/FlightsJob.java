package io.streamwright.examples.flights;

import io.streamwright.examples.Console;
import io.streamwright.examples.FileJob;
import io.streamwright.examples.LineFile;
import io.streamwright.examples.flights.Delays.Compared;
import io.streamwright.examples.flights.FlightResults.AirportDay;
import io.streamwright.log.LogClient;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.Map;
import picocli.CommandLine.Command;

/** Demonstrates a foreign-key join on flight delays. */
@Command(
        name = "flights",
        header = "Compares each airport's daily delays with its average, using a foreign-key join.",
        description = """
                Reads the columns date, delay_min and origin into the topic 'flights-by-airport'. Aggregates the delays
                per airport ('usual-delays') and per airport and day, and joins the two tables ('delays-of-days').
                The results are checked against a batch computation; the exit code is 1 if they differ.
                A second run reads only the rows that were appended to the file, even if the first was killed.
                """)
public final class FlightsJob extends FileJob {

    private static final int SHOWN = 8;
    /** Days with fewer flights are not representative and are omitted from the report. */
    private static final int MIN_FLIGHTS = 5;

    public FlightsJob(Console console) {
        super(console, FlightsTopology.APPLICATION_ID, "flights.csv");
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        LineFile file = input.readRows(Flight.REQUIRED_COLUMNS, Flight::toLine);
        return process(
                file,
                "flights",
                line -> Flight.parse(line).origin(),
                FlightsTopology.topology(),
                FlightsTopology.TOPICS);
    }

    @Override
    protected boolean report(LogClient log) {
        FlightResults results = FlightResults.read(log);
        printAirports(results.usual());
        printDays(results.days());
        FlightResults expected = FlightResults.expected(log);
        boolean matches = results.equals(expected);
        console.printLine(
                "%s %,d flights: %,d airports and %,d airport-days %s",
                matches ? "ok:" : "FAILED:",
                expected.flights(),
                results.usual().size(),
                results.days().size(),
                matches ? "match a batch computation" : "differ from a batch computation");
        return matches;
    }

    private void printAirports(Map<String, Delays> usual) {
        console.printLine("");
        console.printLine("%-7s  %7s  %10s", "airport", "flights", "mean delay");
        usual.entrySet().stream()
                .sorted(Comparator.comparingLong((Map.Entry<String, Delays> entry) ->
                                -entry.getValue().flights())
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(SHOWN)
                .forEach(entry -> console.printLine(
                        "%-7s  %,7d  %6.1f min",
                        entry.getKey(),
                        entry.getValue().flights(),
                        entry.getValue().mean()));
    }

    private void printDays(Map<AirportDay, Compared> days) {
        console.printLine("");
        console.printLine("%-7s  %-10s  %7s  %10s  %10s", "airport", "worst day", "flights", "mean delay", "all days");
        days.entrySet().stream()
                .filter(entry -> entry.getValue().day().flights() >= MIN_FLIGHTS)
                .sorted(Comparator.comparingDouble((Map.Entry<AirportDay, Compared> entry) ->
                                -entry.getValue().excess())
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(SHOWN)
                .forEach(entry -> console.printLine(
                        "%-7s  %s  %,7d  %6.1f min  %6.1f min",
                        entry.getKey().airport(),
                        Instant.ofEpochMilli(entry.getKey().startMs())
                                .atZone(ZoneOffset.UTC)
                                .toLocalDate(),
                        entry.getValue().day().flights(),
                        entry.getValue().day().mean(),
                        entry.getValue().usual().mean()));
        console.printLine("");
    }
}
