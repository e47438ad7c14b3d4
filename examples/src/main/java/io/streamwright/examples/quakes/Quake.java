package io.streamwright.examples.quakes;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Longs;
import io.streamwright.cli.input.CsvHeader;
import java.util.Comparator;
import java.util.Optional;

/**
 * An earthquake parsed from a CSV line.
 *
 * @param timeMs the event time in epoch milliseconds
 * @param id the id assigned by the reporting network
 * @param latitude the latitude in degrees
 */
public record Quake(
        long timeMs, String id, String region, double magnitude, double latitude, double depthKm, String line) {
    private static final String HEADER = "updated_ms,";

    /** The layout of the lines on the topics. */
    static final CsvHeader LAYOUT = CsvHeader.of(
            "updated_ms",
            "time_ms",
            "id",
            "net",
            "region",
            "mag",
            "mag_type",
            "lon",
            "lat",
            "depth_km",
            "type",
            "status");

    private static final double MAX_MAGNITUDE = 10;
    private static final double MAX_LATITUDE = 90;
    private static final double MAX_DEPTH_KM = 1000;

    /** Strongest first. Ties are broken so that results do not depend on arrival order. */
    private static final Comparator<Quake> BY_STRENGTH = Comparator.comparingDouble(Quake::magnitude)
            .reversed()
            .thenComparingLong(Quake::timeMs)
            .thenComparing(Quake::id);

    /**
     * Reads a line.
     *
     * @return empty if it is the header
     * @throws IllegalArgumentException if the line is malformed; the message says what is wrong
     */
    public static Optional<Quake> parse(String line) {
        if (isHeader(line)) {
            return Optional.empty();
        }
        CsvHeader.Row row = LAYOUT.parseRow(line);
        Long timeMs = Longs.tryParse(row.require("time_ms"));
        if (timeMs == null || timeMs < 0) {
            throw new IllegalArgumentException(
                    "column time_ms is not a time in epoch milliseconds: '" + row.get("time_ms") + "'");
        }
        return Optional.of(new Quake(
                timeMs,
                row.require("id"),
                row.require("region"),
                number(row, "mag"),
                number(row, "lat"),
                number(row, "depth_km"),
                line));
    }

    /** Returns whether a line is the CSV header. */
    public static boolean isHeader(String line) {
        return line.startsWith(HEADER);
    }

    /** Accepts a decimal comma, since none of these values is large enough for a thousands separator. */
    private static double number(CsvHeader.Row row, String column) {
        Double number = Doubles.tryParse(row.require(column).replace(',', '.'));
        if (number == null || !Double.isFinite(number)) {
            throw new IllegalArgumentException("column " + column + " is not a number: '" + row.get(column) + "'");
        }
        return number;
    }

    /**
     * Validates and returns this quake.
     *
     * @throws IllegalArgumentException if its magnitude, latitude or depth is out of range
     */
    public Quake checked() {
        check(Math.abs(magnitude) <= MAX_MAGNITUDE, "magnitude " + magnitude);
        check(Math.abs(latitude) <= MAX_LATITUDE, "latitude " + latitude);
        check(depthKm <= MAX_DEPTH_KM, "depth of " + depthKm + " km");
        return this;
    }

    /** Returns the stronger quake. Ties go to the earlier one, then to the smaller id. */
    Quake stronger(Quake other) {
        return BY_STRENGTH.compare(this, other) <= 0 ? this : other;
    }

    private static void check(boolean possible, String what) {
        if (!possible) {
            throw new IllegalArgumentException(what + " is out of range");
        }
    }
}
