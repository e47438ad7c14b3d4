package io.streamwright;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Where a source starts to read a partition for which the application has committed no offset. Immutable. */
public class AutoOffsetReset {

    /** The offset reset strategies. */
    public enum Strategy {
        /** No reset: a partition without a committed offset is an error. */
        NONE,
        /** The first record that the log still holds. */
        EARLIEST,
        /** The end of the partition, so only new records are read. */
        LATEST,
        /** The first record not older than a given age (KIP-1106). */
        BY_DURATION
    }

    private static final String BY_DURATION = "by_duration:";

    /** The age to start from; empty unless the strategy is {@link Strategy#BY_DURATION}. */
    protected final Optional<Duration> duration;

    private final Strategy strategy;

    private AutoOffsetReset(Strategy strategy, @Nullable Duration age) {
        this.strategy = strategy;
        this.duration = Optional.ofNullable(age);
    }

    /** Copies a policy. */
    protected AutoOffsetReset(AutoOffsetReset other) {
        this(other.strategy, other.duration.orElse(null));
    }

    /** Returns a policy that treats a partition without a committed offset as an error. */
    public static AutoOffsetReset none() {
        return new AutoOffsetReset(Strategy.NONE, null);
    }

    /** Starts at the first record that the log holds. */
    public static AutoOffsetReset earliest() {
        return new AutoOffsetReset(Strategy.EARLIEST, null);
    }

    /** Starts at the end of the partition. */
    public static AutoOffsetReset latest() {
        return new AutoOffsetReset(Strategy.LATEST, null);
    }

    /**
     * Starts at the first record whose timestamp is not older than this.
     *
     * @param duration the age, counted back from the moment of the reset; not negative
     * @throws IllegalArgumentException if the duration is negative
     */
    public static AutoOffsetReset byDuration(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("offset reset by duration needs an age of 0 or more, got " + duration);
        }
        return new AutoOffsetReset(Strategy.BY_DURATION, duration);
    }

    /** Reads the text of a consumer's {@code auto.offset.reset}, in lower case. */
    static AutoOffsetReset parse(String text) {
        if (text.startsWith(BY_DURATION)) {
            return byDuration(Duration.parse(text.substring(BY_DURATION.length())));
        }
        return switch (text) {
            case "none" -> none();
            case "earliest" -> earliest();
            case "latest" -> latest();
            default -> throw new IllegalArgumentException("no offset reset: " + text);
        };
    }

    /** Returns the reset strategy. */
    public Strategy strategy() {
        return strategy;
    }

    /** Returns the age to start from; empty unless the strategy is {@link Strategy#BY_DURATION}. */
    public Optional<Duration> duration() {
        return duration;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof AutoOffsetReset that
                        && strategy == that.strategy
                        && duration.equals(that.duration));
    }

    @Override
    public int hashCode() {
        return Objects.hash(strategy, duration);
    }

    @Override
    public String toString() {
        return strategy + duration.map(age -> "(" + age + ")").orElse("");
    }
}
