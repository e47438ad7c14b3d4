package io.streamwright.dsl.operator.window;

import io.streamwright.kstream.SessionWindowedDeserializer;
import io.streamwright.kstream.SessionWindowedSerializer;
import io.streamwright.kstream.TimeWindowedSerializer;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerializer;
import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.WindowSuffix;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** A serde for windowed keys that wraps the configured default key serde. Each instance belongs to one topology. */
public final class DefaultWindowedSerde<K> implements Serde<Windowed<K>> {
    private static final String MISSING =
            "a windowed aggregation has no key serde: set default.key.serde, or name one with Grouped or Materialized";

    private final Writing<K> serializer;
    private final Reading<K> deserializer;

    private DefaultWindowedSerde(
            int windowBytes,
            Function<Serializer<K>, WindowedSerializer<K>> writing,
            Function<Deserializer<K>, Deserializer<Windowed<K>>> reading) {
        this.serializer = new Writing<>(windowBytes, writing);
        this.deserializer = new Reading<>(reading);
    }

    public static <K> DefaultWindowedSerde<K> ofWindows(Windowing windowing) {
        return new DefaultWindowedSerde<>(
                WindowSuffix.OF_WINDOW,
                TimeWindowedSerializer::new,
                keys -> new WindowingDeserializer<>(keys, windowing));
    }

    public static <K> DefaultWindowedSerde<K> ofSessions() {
        return new DefaultWindowedSerde<>(
                WindowSuffix.OF_SESSION, SessionWindowedSerializer::new, SessionWindowedDeserializer::new);
    }

    @Override
    public Serializer<Windowed<K>> serializer() {
        return serializer;
    }

    @Override
    public Deserializer<Windowed<K>> deserializer() {
        return deserializer;
    }

    private static final class Writing<K> implements WindowedSerializer<K>, DefaultSerdesAware, WindowSuffix {
        private final int windowBytes;
        private final Function<Serializer<K>, WindowedSerializer<K>> writing;
        private @Nullable WindowedSerializer<K> keys;

        Writing(int windowBytes, Function<Serializer<K>, WindowedSerializer<K>> writing) {
            this.windowBytes = windowBytes;
            this.writing = writing;
        }

        @Override
        public int windowBytes() {
            return windowBytes;
        }

        @Override
        @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
        public void useDefaults(@Nullable Serde<?> keySerde, @Nullable Serde<?> valueSerde) {
            keys = keySerde == null ? null : writing.apply((Serializer<K>) keySerde.serializer());
        }

        private WindowedSerializer<K> keys() {
            return Objects.requireNonNull(keys, MISSING);
        }

        @Override
        public byte @Nullable [] serialize(String topic, @Nullable Windowed<K> data) {
            return keys().serialize(topic, data);
        }

        @Override
        public byte @Nullable [] serialize(String topic, Headers headers, @Nullable Windowed<K> data) {
            return keys().serialize(topic, headers, data);
        }

        @Override
        public byte @Nullable [] serializeBaseKey(String topic, Windowed<K> data) {
            return keys().serializeBaseKey(topic, data);
        }

        @Override
        public byte @Nullable [] serializeBaseKey(String topic, Headers headers, Windowed<K> data) {
            return keys().serializeBaseKey(topic, headers, data);
        }
    }

    private static final class Reading<K> implements Deserializer<Windowed<K>>, DefaultSerdesAware {
        private final Function<Deserializer<K>, Deserializer<Windowed<K>>> reading;
        private @Nullable Deserializer<Windowed<K>> keys;

        Reading(Function<Deserializer<K>, Deserializer<Windowed<K>>> reading) {
            this.reading = reading;
        }

        @Override
        @SuppressWarnings("unchecked") // as above
        public void useDefaults(@Nullable Serde<?> keySerde, @Nullable Serde<?> valueSerde) {
            keys = keySerde == null ? null : reading.apply((Deserializer<K>) keySerde.deserializer());
        }

        private Deserializer<Windowed<K>> keys() {
            return Objects.requireNonNull(keys, MISSING);
        }

        @Override
        public @Nullable Windowed<K> deserialize(String topic, byte @Nullable [] data) {
            return keys().deserialize(topic, data);
        }

        @Override
        public @Nullable Windowed<K> deserialize(String topic, Headers headers, byte @Nullable [] data) {
            return keys().deserialize(topic, headers, data);
        }
    }
}
