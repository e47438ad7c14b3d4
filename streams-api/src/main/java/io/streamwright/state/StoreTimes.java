package io.streamwright.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/** Converts time arguments to milliseconds. */
final class StoreTimes {

    private StoreTimes() {}

    /**
     * Converts an instant to ms since the epoch.
     *
     * @param name the argument's name, for error messages
     * @throws IllegalArgumentException on overflow
     */
    static long ms(Instant time, String name) {
        try {
            return time.toEpochMilli();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(name + "=" + time + " does not fit a long of milliseconds", e);
        }
    }

    /**
     * Converts a duration to ms.
     *
     * @param name the argument's name, for error messages
     * @throws IllegalArgumentException on overflow
     */
    static long ms(Duration duration, String name) {
        // User code may be compiled without null checking.
        Objects.requireNonNull(duration, () -> name + " cannot be null");
        try {
            return duration.toMillis();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(name + "=" + duration + " is too long for milliseconds in a long", e);
        }
    }
}
