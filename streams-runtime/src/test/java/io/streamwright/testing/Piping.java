package io.streamwright.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Pipes records through either library's driver, for tests that check the output of each step. The output includes
 * repartition topics, but no changelogs. Input for a topic that the topology does not read is ignored.
 */
final class Piping {
    private static final Serde<byte[]> BYTES = Serdes.ByteArray();

    private Piping() {}

    static Properties settings(Path directory, String cacheBytes) {
        Properties settings = new Properties();
        settings.setProperty("application.id", "app");
        settings.setProperty("bootstrap.servers", "unused:1");
        settings.setProperty("state.dir", directory.toString());
        settings.setProperty("default.key.serde", Serdes.StringSerde.class.getName());
        settings.setProperty("default.value.serde", Serdes.StringSerde.class.getName());
        settings.setProperty("statestore.cache.max.bytes", cacheBytes);
        // By default, Kafka Streams looks for closed windows only once a second.
        settings.setProperty("__emit.interval.ms.kstreams.windowed.aggregation__", "0");
        return settings;
    }

    static Written input(String topic, String key, String value, long timestamp) {
        Serializer<String> text = Serdes.String().serializer();
        return new Written(
                topic, text.serialize(topic, key), text.serialize(topic, value), timestamp, new RecordHeaders());
    }

    /** Commits the records together, and returns their output. */
    static List<Written> pipeBatch(TopologyTestDriver driver, List<Written> batch) {
        driver.commitByHand();
        batch.forEach(input -> write(driver, input));
        driver.commitEachRecord();
        return read(driver);
    }

    static List<Written> pipe(TopologyTestDriver driver, Written input) {
        write(driver, input);
        return read(driver);
    }

    static List<Written> pipe(org.apache.kafka.streams.TopologyTestDriver driver, Written input) {
        ifTopicIsRead(() -> driver.createInputTopic(input.topic(), BYTES.serializer(), BYTES.serializer())
                .pipeInput(new org.apache.kafka.streams.test.TestRecord<>(
                        input.key(), input.value(), new RecordHeaders(input.headers()), input.timestamp())));
        List<Written> output = new ArrayList<>();
        for (String topic : driver.producedTopicNames()) {
            if (!topic.endsWith("-changelog")) {
                driver.createOutputTopic(topic, BYTES.deserializer(), BYTES.deserializer())
                        .readRecordsToList()
                        .forEach(out ->
                                output.add(new Written(topic, out.key(), out.value(), out.timestamp(), out.headers())));
            }
        }
        return output;
    }

    private static void write(TopologyTestDriver driver, Written input) {
        ifTopicIsRead(() -> driver.createInputTopic(input.topic(), BYTES.serializer(), BYTES.serializer())
                .pipeInput(new TestRecord<>(
                        input.key(), input.value(), new RecordHeaders(input.headers()), input.timestamp())));
    }

    private static List<Written> read(TopologyTestDriver driver) {
        List<Written> output = new ArrayList<>();
        for (String topic : driver.producedTopicNames()) {
            if (!topic.endsWith("-changelog")) {
                driver.createOutputTopic(topic, BYTES.deserializer(), BYTES.deserializer())
                        .readRecordsToList()
                        .forEach(out ->
                                output.add(new Written(topic, out.key(), out.value(), out.timestamp(), out.headers())));
            }
        }
        return output;
    }

    private static void ifTopicIsRead(Runnable write) {
        try {
            write.run();
        } catch (IllegalArgumentException e) {
            if (!String.valueOf(e.getMessage()).startsWith("Unknown topic")) { // neither driver has a type for it
                throw e;
            }
        }
    }

    /** A record of a topic. */
    record Written(String topic, byte[] key, byte[] value, long timestamp, Headers headers) {}
}
