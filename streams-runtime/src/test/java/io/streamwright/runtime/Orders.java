package io.streamwright.runtime;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.ForeachAction;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;

/** Orders in time order, keyed by order id, and an application that counts them per customer and hour. */
record Orders(AppHarness harness, String id) {
    static final int COUNT = 2_000;
    static final Duration HOUR = Duration.ofHours(1);

    /** Recent enough for a broker's retention, with the {@link #settings} of the application. */
    static final long START_MS = (System.currentTimeMillis() / HOUR.toMillis() - 40) * HOUR.toMillis();

    static Orders create(AppHarness harness, int partitions) {
        var orders = new Orders(harness, "orders-" + UUID.randomUUID());
        harness.createTopic(orders.in(), partitions);
        harness.createTopic(orders.out(), 1);
        return orders;
    }

    String in() {
        return id + "-in";
    }

    String out() {
        return id + "-out";
    }

    /** Writes one order per minute. */
    void write(int fromMinute, int toMinute) {
        harness.write(
                in(),
                IntStream.range(fromMinute, toMinute)
                        .mapToObj(minute -> new ProducerRecord<>(
                                in(), null, START_MS + minute * 60_000L, "order-" + minute, "customer-" + minute % 7))
                        .toList());
    }

    StreamsApp app(boolean suppress, ForeachAction<String, String> onOrder, String... settings) {
        var builder = new StreamsBuilder();
        KTable<Windowed<String>, Long> counts = builder.<String, String>stream(in())
                .peek(onOrder)
                .groupBy((order, customer) -> customer)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(HOUR))
                .count();
        (suppress ? counts.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())) : counts)
                .toStream(
                        (window, count) -> window.key() + "@" + window.window().start())
                .to(out(), Produced.valueSerde(Serdes.Long()));
        return harness.app(builder.build(), settings(settings));
    }

    /** With the default retention of a day, the broker may delete changelog records of the oldest orders at once. */
    Properties settings(String... more) {
        Properties all = harness.settings(more);
        all.put("application.id", id);
        all.put("windowstore.changelog.additional.retention.ms", Long.toString(7 * 24 * HOUR.toMillis()));
        return all;
    }

    StreamsApp start(boolean suppress, String... settings) {
        StreamsApp app = app(suppress, (order, customer) -> {}, settings);
        app.start();
        return app;
    }

    /** Returns the sum of the latest counts. */
    long counted() {
        Map<String, Long> latest = new HashMap<>();
        harness.read(out(), new LongDeserializer()).forEach(record -> latest.put(record.key(), record.value()));
        return latest.values().stream().mapToLong(count -> count).sum();
    }
}
