package io.streamwright.testing.scenario;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.testing.TestOutputTopic;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A topology in the test driver, with records and results written as text: {@code S(k,v)@5} is a record for topic S
 * with key k, value v and timestamp 5, {@code k=v@5} a result on topic {@code out}; {@code null} is null. Caching is
 * off unless a setting says otherwise.
 */
final class Scenario implements AutoCloseable {
    private static final Pattern RECORD = Pattern.compile("(\\w+)\\(([^,]*),(.*)\\)@(-?\\d+)");

    private final TopologyTestDriver driver;
    private final TestOutputTopic<String, String> out;

    /**
     * Opens the driver.
     *
     * @param fixture fills the builder
     * @param settings names and values, by turns; over string serdes and no caching
     */
    Scenario(Consumer<StreamsBuilder> fixture, String... settings) {
        Properties properties = new Properties();
        properties.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class.getName());
        properties.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class.getName());
        properties.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "0");
        for (int name = 0; name < settings.length; name += 2) {
            properties.put(settings[name], settings[name + 1]);
        }
        StreamsBuilder builder = new StreamsBuilder();
        fixture.accept(builder);
        Topology topology = builder.build(properties);
        driver = new TopologyTestDriver(topology, properties, Instant.EPOCH);
        out = driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
    }

    TopologyTestDriver driver() {
        return driver;
    }

    /** Pipes records in, and returns all results since the last call. */
    List<String> after(String... records) {
        for (String record : records) {
            Matcher parts = RECORD.matcher(record);
            if (!parts.matches()) {
                throw new IllegalArgumentException("not a record: " + record);
            }
            driver.createInputTopic(parts.group(1), new StringSerializer(), new StringSerializer())
                    .pipeInput(text(parts.group(2)), text(parts.group(3)), Long.parseLong(parts.group(4)));
        }
        return results();
    }

    /** Advances the wall clock, and returns all results since the last call. */
    List<String> afterWaiting(Duration time) {
        driver.advanceWallClockTime(time);
        return results();
    }

    List<String> results() {
        return out.readRecordsToList().stream()
                .map(result -> result.key() + "=" + result.value() + "@" + result.timestamp())
                .toList();
    }

    /** Returns the metric of dropped records, summed over all tasks. */
    long dropped() {
        return driver.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("dropped-records-total"))
                .mapToLong(metric -> ((Number) metric.getValue().metricValue()).longValue())
                .sum();
    }

    private static String text(String written) {
        return written.equals("null") ? null : written;
    }

    @Override
    public void close() {
        driver.close();
    }
}
