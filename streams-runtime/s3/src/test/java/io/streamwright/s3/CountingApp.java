package io.streamwright.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Counts keys on an embedded log. Each instance starts with an empty disk. */
final class CountingApp implements AutoCloseable {
    static final int KEYS = 1_000;

    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final String address;
    private final String id;
    private final StreamsApp app;
    private final TopicReader<String, Long> output;
    private final Map<String, Long> counts = new HashMap<>();

    CountingApp(Path directory, String id, String location) throws IOException {
        this.address = "embedded:" + directory.resolve("log");
        this.id = id;
        var builder = new StreamsBuilder();
        builder.stream(id + "-in", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .to(id + "-out");
        var settings = new Properties();
        settings.put("application.id", id);
        settings.put("bootstrap.servers", address);

        settings.put("state.dir", Files.createTempDirectory(directory, "disk").toString());
        settings.put("state.snapshot.location", location);
        settings.put("state.snapshot.interval.ms", "100");
        app = new StreamsApp(builder.build(), settings);
        try (LogClient log = Logs.open(address, Map.of())) {
            Stream.of(id + "-in", id + "-out")
                    .filter(topic -> log.topics().describe(topic).isEmpty())
                    .forEach(topic -> log.topics().create(new TopicSpec(topic, 1, Map.of())));
            app.start();
        }
        output = TopicReader.open(address, id + "-out", new StringDeserializer(), new LongDeserializer());
    }

    /** Writes each key once more, and waits until all have this committed count. */
    void countTo(long expected) {
        try (var input = TopicWriter.open(address, id + "-in", new StringSerializer(), new StringSerializer())) {
            IntStream.range(0, KEYS).forEach(key -> input.write("key" + key, ""));
        }
        await("all counts are " + expected, () -> Collections.frequency(counts.values(), expected) == KEYS);
    }

    /** Waits until an upload, a load or a failure was counted. */
    void awaitSnapshot(String event) {
        await("a snapshot " + event, () -> snapshots(event) > 0);
    }

    double snapshots(String event) {
        return app.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("snapshot-" + event + "-total"))
                .mapToDouble(metric -> ((Number) metric.getValue().metricValue()).doubleValue())
                .findAny()
                .orElseThrow();
    }

    private void await(String expectation, BooleanSupplier condition) {
        for (long deadline = System.nanoTime() + LIMIT.toNanos(); !condition.getAsBoolean(); ) {
            assertThat(System.nanoTime()).as(expectation).isLessThan(deadline);
            output.poll(Duration.ofMillis(20)).forEach(record -> counts.put(record.key(), record.value()));
        }
    }

    @Override
    public void close() {
        try (app) {
            output.close();
        }
    }
}
