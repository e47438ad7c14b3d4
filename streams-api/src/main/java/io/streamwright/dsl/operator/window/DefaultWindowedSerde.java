package io.streamwright.dsl.operator.window;

import io.streamwright.kstream.SessionWindowedDeserializer;
import io.streamwright.kstream.SessionWindowedSerializer;
import io.streamwright.kstream.TimeWindowedSerializer;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerializer;
import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.SerdeFactory;
import io.streamwright.topology.ThreadDefault;
import io.streamwright.topology.WindowSuffix;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;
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
        private final ThreadDefault<WindowedSerializer<K>> keys;

        @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
        Writing(int windowBytes, Function<Serializer<K>, WindowedSerializer<K>> writing) {
            this.windowBytes = windowBytes;
            this.keys = new ThreadDefault<>(serde -> writing.apply((Serializer<K>) serde.serializer()));
        }

        @Override
        public int windowBytes() {
            return windowBytes;
        }

        @Override
        public void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde) {
            keys.use(keySerde);
        }

        private WindowedSerializer<K> keys() {
            return keys.get().orElseThrow(() -> new ConfigException(MISSING));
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
        private final ThreadDefault<Deserializer<Windowed<K>>> keys;

        @SuppressWarnings("unchecked") // as above
        Reading(Function<Deserializer<K>, Deserializer<Windowed<K>>> reading) {
            this.keys = new ThreadDefault<>(serde -> reading.apply((Deserializer<K>) serde.deserializer()));
        }

        @Override
        public void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde) {
            keys.use(keySerde);
        }

        private Deserializer<Windowed<K>> keys() {
            return keys.get().orElseThrow(() -> new ConfigException(MISSING));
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
