package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/** Converts duration arguments to milliseconds. */
final class Periods {

    private Periods() {}

    /**
     * Converts a duration to milliseconds.
     *
     * @param name the argument's name, for error messages
     * @throws IllegalArgumentException on overflow
     */
    static long ms(Duration period, String name) {
        try {
            return requireNonNull(period, () -> name + " cannot be null").toMillis();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(name + "=" + period + " is too long for milliseconds in a long", e);
        }
    }

    /**
     * Converts a grace period to milliseconds.
     *
     * @throws IllegalArgumentException if it is negative or overflows
     */
    static long graceMs(Duration afterWindowEnd) {
        long graceMs = ms(afterWindowEnd, "afterWindowEnd");
        if (graceMs < 0) {
            throw new IllegalArgumentException("a grace period cannot be negative: " + graceMs + " ms");
        }
        return graceMs;
    }
}
