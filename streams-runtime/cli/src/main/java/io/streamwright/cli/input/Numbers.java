package io.streamwright.cli.input;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses numbers as people and spreadsheets write them. */
public final class Numbers {
    private static final Pattern NUMBER = Pattern.compile("[+-]?\\d+([.,]\\d+)?([eE][+-]?\\d{1,3})?");

    /** One or one thousand, depending on the locale. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[+-]?\\d{1,3}[.,]\\d{3}");

    /** Without a sign, 12e3 is more likely a hexadecimal id. */
    private static final Pattern FRACTION_OR_EXPONENT = Pattern.compile("[.,]|[eE]\\+");

    private Numbers() {}

    /** Parses digits with an optional fraction and exponent; empty for other text. */
    static Optional<BigDecimal> parse(String text) {
        String number = text.strip();
        return NUMBER.matcher(number).matches() && !AMBIGUOUS.matcher(number).matches()
                ? Optional.of(new BigDecimal(number.replace(',', '.')))
                : Optional.empty();
    }

    /** Returns whether text is a number in any locale. */
    public static boolean isNumber(String text) {
        return NUMBER.matcher(text.strip()).matches();
    }

    /** Returns the digits of a whole number that an export has written like 1001.0 or 1E+03; empty for other text. */
    static Optional<String> wholeInOtherForm(String text) {
        return FRACTION_OR_EXPONENT.matcher(text).find()
                ? parse(text)
                        .map(BigDecimal::stripTrailingZeros)
                        .filter(number -> number.scale() <= 0)
                        .map(BigDecimal::toPlainString)
                : Optional.empty();
    }

    /** Parses a whole number such as 32, 32.0 or 3.2E+01; empty for other text, and outside the given range. */
    public static Optional<Long> whole(String text, long min, long max) {
        return parse(text)
                .filter(number -> number.stripTrailingZeros().scale() <= 0)
                .filter(number -> number.compareTo(BigDecimal.valueOf(min)) >= 0
                        && number.compareTo(BigDecimal.valueOf(max)) <= 0)
                .map(BigDecimal::longValueExact);
    }
}
