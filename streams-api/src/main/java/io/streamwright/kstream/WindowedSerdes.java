package io.streamwright.kstream;

import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** Serdes for windowed keys. */
public class WindowedSerdes {

    /** Exists for compatibility; the class has only static members. */
    public WindowedSerdes() {}

    /**
     * A serde for time-windowed keys.
     *
     * <p>Once configured, it is thread-safe if the inner serde is.
     *
     * @param <T> the keys
     */
    public static class TimeWindowedSerde<T> extends Serdes.WrapperSerde<Windowed<T>> {

        /** Creates an instance that must be set up with {@code configure} before use. */
        public TimeWindowedSerde() {
            super(new TimeWindowedSerializer<>(), new TimeWindowedDeserializer<>());
        }

        /** Wraps the given key serde, for a window size in milliseconds. */
        public TimeWindowedSerde(Serde<T> inner, long windowSize) {
            super(
                    new TimeWindowedSerializer<>(inner.serializer()),
                    new TimeWindowedDeserializer<>(inner.deserializer(), windowSize));
        }

        /** Sets whether keys are those of a window store's changelog. Returns this. */
        public TimeWindowedSerde<T> forChangelog(boolean isChangelogTopic) {
            ((TimeWindowedDeserializer<T>) deserializer()).setIsChangelogTopic(isChangelogTopic);
            return this;
        }
    }

    /**
     * A serde for session-windowed keys.
     *
     * <p>Once configured, it is thread-safe if the inner serde is.
     *
     * @param <T> the keys
     */
    public static class SessionWindowedSerde<T> extends Serdes.WrapperSerde<Windowed<T>> {

        /** Creates an instance that must be set up with {@code configure} before use. */
        public SessionWindowedSerde() {
            super(new SessionWindowedSerializer<>(), new SessionWindowedDeserializer<>());
        }

        /** Wraps the given key serde. */
        public SessionWindowedSerde(Serde<T> inner) {
            super(
                    new SessionWindowedSerializer<>(inner.serializer()),
                    new SessionWindowedDeserializer<>(inner.deserializer()));
        }
    }

    /**
     * Returns a serde for time-windowed keys.
     *
     * @param type a key type supported by {@link Serdes#serdeFrom(Class)}
     * @param windowSize in milliseconds
     */
    public static <T> Serde<Windowed<T>> timeWindowedSerdeFrom(Class<T> type, long windowSize) {
        return new TimeWindowedSerde<>(Serdes.serdeFrom(type), windowSize);
    }

    /**
     * Returns a serde for session-windowed keys.
     *
     * @param type a key type supported by {@link Serdes#serdeFrom(Class)}
     */
    public static <T> Serde<Windowed<T>> sessionWindowedSerdeFrom(Class<T> type) {
        return new SessionWindowedSerde<>(Serdes.serdeFrom(type));
    }
}
