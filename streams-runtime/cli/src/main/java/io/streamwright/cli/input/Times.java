package io.streamwright.cli.input;

import com.google.common.base.Preconditions;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;

/** Parses times as they appear in files and options. */
public final class Times {
    private static final DateTimeFormatter FORMAT = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-M-d[ H:mm[:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .appendPattern("][ ][XXX][X]]")
            .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
            .parseDefaulting(ChronoField.MINUTE_OF_HOUR, 0)
            .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private Times() {}

    /**
     * Parses a date with the year first, an optional time and an optional offset, which defaults to UTC.
     *
     * @throws IllegalArgumentException for any other form, and for a time before 1970, which no record can have
     */
    public static Instant parse(String text) {
        try {
            Instant time = OffsetDateTime.parse(text.strip().replace('/', '-').replace('T', ' '), FORMAT)
                    .toInstant();
            Preconditions.checkArgument(!time.isBefore(Instant.EPOCH), "'%s' is before 1970", text);
            return time;
        } catch (DateTimeParseException invalid) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a time such as 2026-05-31 18:30 (year first)", invalid);
        }
    }
}
