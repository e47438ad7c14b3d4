package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.processor.PunctuationType;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@link KStream#delay}. Immutable. This is a Streamwright extension.
 *
 * @param type whether the duration passes in event time or in wall-clock time
 * @param name the name of the operator, whose store is {@code <name>-timers}; null to have one generated
 * @param keySerde null selects that of the stream, or else the configured default
 * @param valueSerde the same for values
 * @param <K> the key
 * @param <V> the value
 */
public record Delayed<K extends @Nullable Object, V extends @Nullable Object>(
        Duration duration,
        PunctuationType type,
        @Nullable String name,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde)
        implements NamedOperation<Delayed<K, V>> {

    /** Checks the duration and the name. */
    public Delayed {
        requireNonNull(type, "type cannot be null");
        if (requireNonNull(duration, "duration cannot be null").isNegative() || duration.toDays() > 36_500) {
            throw new IllegalArgumentException("a delay must be from zero to 100 years, but is " + duration);
        }
        if (name != null) {
            Named.as(name);
        }
    }

    /** Forwards a record when stream time reaches its timestamp plus the duration, which becomes its timestamp. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Delayed<K, V> inEventTime(
            Duration duration) {
        return new Delayed<>(duration, PunctuationType.STREAM_TIME, null, null, null);
    }

    /** Forwards a record the duration after it was processed. Its timestamp rises to the stream time at that moment. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Delayed<K, V> inWallClockTime(
            Duration duration) {
        return new Delayed<>(duration, PunctuationType.WALL_CLOCK_TIME, null, null, null);
    }

    @Override
    public Delayed<K, V> withName(String newName) {
        return new Delayed<>(duration, type, requireNonNull(newName, "name cannot be null"), keySerde, valueSerde);
    }

    /** Sets the serdes in which records are stored while they wait. */
    public Delayed<K, V> withSerdes(@Nullable Serde<K> keys, @Nullable Serde<V> values) {
        return new Delayed<>(duration, type, name, keys, values);
    }
}
