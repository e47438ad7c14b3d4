package io.streamwright.examples.flights;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/**
 * A flight parsed from a CSV line.
 *
 * @param departureMs the local departure time interpreted as UTC, in epoch milliseconds
 * @param delayMinutes the delay; negative if the flight was early
 */
record Flight(long departureMs, int delayMinutes, String origin, String line) {
    private static final DateTimeFormatter DEPARTURE = DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm");
    private static final int COLUMNS = 5;

    /**
     * Reads a line: departure, delay, distance, origin, destination.
     *
     * @throws IllegalArgumentException if the line is malformed; the message says what is wrong
     */
    static Flight parse(String line) {
        List<String> cells = List.of(line.split(",", -1));
        if (cells.size() != COLUMNS) {
            throw new IllegalArgumentException(COLUMNS + " columns are expected, there are " + cells.size());
        }
        if (cells.get(3).isBlank()) {
            throw new IllegalArgumentException("the origin is missing");
        }
        try {
            long departureMs = LocalDateTime.parse(cells.get(0), DEPARTURE)
                    .toInstant(ZoneOffset.UTC)
                    .toEpochMilli();
            return new Flight(departureMs, Integer.parseInt(cells.get(1)), cells.get(3), line);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("the departure is no time like 2001/01/13 14:56: " + cells.get(0), e);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the delay is no number of minutes: " + cells.get(1), e);
        }
    }

    /** Returns a serde that stores a flight as its CSV line. */
    static Serde<Flight> serde() {
        return Serdes.serdeFrom(
                (topic, flight) -> flight.line.getBytes(UTF_8), (topic, bytes) -> parse(new String(bytes, UTF_8)));
    }
}
