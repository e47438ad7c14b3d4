package io.streamwright.examples.deadletters;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.examples.quakes.Quake;
import io.streamwright.examples.quakes.QuakeDeserializer;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.state.KeyValueStore;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;

/** The topology that parses CSV lines and finds the strongest earthquake per region. */
final class QuakeTopology {
    static final String APPLICATION_ID = "dead-letters";
    /** Lines of the file, without a key. */
    static final String LINES = "quake-lines";
    /** The magnitude of each valid quake, keyed by id and region. */
    static final String QUAKES = "quakes";
    /** Updates of the highest magnitude, keyed by region. */
    static final String STRONGEST = "strongest-quakes";
    /** Lines that are malformed or have out-of-range values, with the reason in the record headers. */
    static final String DEAD_LETTERS = "quake-dead-letters";

    static final List<String> TOPICS = List.of(LINES, QUAKES, STRONGEST, DEAD_LETTERS);

    private QuakeTopology() {}

    static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, Double> quakes = builder.stream(LINES, Consumed.with(Serdes.ByteArray(), quakeSerde()))
                .filter((_, quake) -> quake != null)
                .mapValues(Quake::checked)
                .map((_, quake) -> KeyValue.pair(quake.id() + " " + quake.region(), quake.magnitude()));
        quakes.to(QUAKES, Produced.with(Serdes.String(), Serdes.Double()));
        quakes.selectKey((key, _) -> key.substring(key.indexOf(' ') + 1))
                .groupByKey(Grouped.with(Serdes.String(), Serdes.Double()))
                .reduce(
                        Math::max,
                        Materialized.<String, Double, KeyValueStore<Bytes, byte[]>>as("strongest")
                                .withKeySerde(Serdes.String())
                                .withValueSerde(Serdes.Double()))
                .toStream()
                .to(STRONGEST, Produced.with(Serdes.String(), Serdes.Double()));
        return builder.build();
    }

    /** Quakes are read and never written. */
    private static Serde<Quake> quakeSerde() {
        Serializer<Quake> none = (_, _) -> {
            throw new UnsupportedOperationException("quakes are never serialized");
        };
        return Serdes.serdeFrom(none, new QuakeDeserializer());
    }

    /** Configures the handlers to skip failed records and write dead letters in the same transaction. */
    static Properties with(Properties settings) {
        settings.put(
                StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG, LogAndContinueExceptionHandler.class);
        settings.put(
                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueProcessingExceptionHandler.class);
        settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, DEAD_LETTERS);
        return settings;
    }
}
