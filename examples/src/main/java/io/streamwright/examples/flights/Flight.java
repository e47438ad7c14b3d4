package io.streamwright.examples.flights;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Preconditions;
import io.streamwright.cli.input.CsvHeader;
import io.streamwright.cli.input.Numbers;
import io.streamwright.cli.input.Times;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * A flight parsed from a CSV line.
 *
 * @param departureMs the local departure time interpreted as UTC, in epoch milliseconds
 * @param delayMinutes the delay; negative if the flight was early
 */
record Flight(long departureMs, int delayMinutes, String origin, String line) {
    static final List<String> REQUIRED_COLUMNS = List.of("date", "delay_min", "origin");

    /** The layout of the lines on the topic. */
    private static final CsvHeader LAYOUT = CsvHeader.of("date", "delay_min", "distance_mi", "origin", "destination");

    private static final Pattern AIRPORT = Pattern.compile("[A-Z0-9]+");

    /**
     * Converts a row of a file to a line for the topic.
     *
     * @throws IllegalArgumentException if the row is invalid
     */
    static String toLine(CsvHeader.Row row) {
        String origin = row.require("origin").toUpperCase(Locale.ROOT);
        Preconditions.checkArgument(
                AIRPORT.matcher(origin).matches(), "column origin is not an airport code: '%s'", origin);
        return parse(LAYOUT.formatRow(column -> column.equals("origin") ? origin : row.get(column))).line;
    }

    static Flight parse(String line) {
        CsvHeader.Row row = LAYOUT.parseRow(line);
        long delay = Numbers.whole(row.require("delay_min"), Integer.MIN_VALUE, Integer.MAX_VALUE)
                .orElseThrow(() -> new IllegalArgumentException(
                        "column delay_min is not a whole number: '" + row.get("delay_min") + "'"));
        return new Flight(Times.parse(row.require("date")).toEpochMilli(), (int) delay, row.require("origin"), line);
    }

    /** Returns a serde that stores a flight as its CSV line. */
    static Serde<Flight> serde() {
        return Serdes.serdeFrom(
                (_, flight) -> flight.line.getBytes(UTF_8), (_, bytes) -> parse(new String(bytes, UTF_8)));
    }
}
