package io.streamwright.cli.input;

import com.google.common.base.Preconditions;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** The meaning of a timestamp that is written as a number. */
enum TimestampUnit {
    S(3),
    MS(0),
    US(-3),
    NS(-6),
    /** A date without separators, such as 20260531, optionally followed by the time. */
    DATE(0);

    // From 1980 to 2286, epoch milliseconds cannot be mistaken for another unit or for a date without separators.
    private static final long MIN_EVIDENT_MS =
            Instant.parse("1980-01-01T00:00:00Z").toEpochMilli();
    private static final long MAX_EVIDENT_MS = 9_999_999_999_999L;
    private static final BigDecimal MAX_MS =
            BigDecimal.valueOf(Instant.parse("9999-12-31T00:00:00Z").toEpochMilli());

    /** The power of ten that converts this unit to milliseconds. */
    private final int exponent;

    TimestampUnit(int exponent) {
        this.exponent = exponent;
    }

    /**
     * Returns the epoch milliseconds of a time or a number.
     *
     * @throws IllegalArgumentException if it is neither, or no unit is given and the number may have several
     */
    static long epochMs(String text, Optional<TimestampUnit> unit) {
        Optional<BigDecimal> number = Numbers.parse(text);
        if (number.isEmpty()) {
            return Times.parse(text).toEpochMilli();
        }
        if (unit.isPresent()) {
            return unit.get().convert(text.strip(), number.get());
        }
        return Numbers.whole(text, MIN_EVIDENT_MS, MAX_EVIDENT_MS)
                .orElseThrow(() -> new IllegalArgumentException("the unit of timestamp " + text
                        + " is unclear; give it with --timestamp-unit s, ms, us or ns, or date for 20260531"));
    }

    private long convert(String text, BigDecimal number) {
        if (this == DATE) {
            Preconditions.checkArgument(
                    text.matches("\\d{8}(\\d{4}|\\d{6})?"),
                    "'%s' is not a date such as 20260531 or 20260531183000",
                    text);
            String full = (text + "000000").substring(0, 14);
            return Times.parse(full.replaceAll("(....)(..)(..)(..)(..)(..)", "$1-$2-$3 $4:$5:$6"))
                    .toEpochMilli();
        }
        BigDecimal ms = number.scaleByPowerOfTen(exponent);
        Preconditions.checkArgument(
                ms.signum() >= 0 && ms.compareTo(MAX_MS) <= 0,
                "with --timestamp-unit %s, %s is not between the years 1970 and 9999",
                name().toLowerCase(Locale.ROOT),
                text);
        return ms.longValue();
    }
}
