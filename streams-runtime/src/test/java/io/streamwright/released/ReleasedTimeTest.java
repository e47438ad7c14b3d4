package io.streamwright.released;

import static io.streamwright.released.ReleasedTopology.STRING;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that this build continues from the open windows and watermarks that a released build stored behind two
 * repartitions. The archive is of a process that was halted in the middle of a window.
 */
class ReleasedTimeTest {
    private static final int STORED_ORDERS = 3_010;
    private static final int COMPARED_ORDERS = 6_000;

    /** Forty more minutes of orders close every window that is compared. */
    private static final int ALL_ORDERS = COMPARED_ORDERS + 2_400;

    private static final long FIRST_TIMESTAMP = 1_700_000_400_000L;
    private static final String RARE_CUSTOMER = "c7";
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration TEN_MINUTES = Duration.ofMinutes(10);
    private static final Serde<Long> LONG = Serdes.Long();

    @ParameterizedTest
    @ValueSource(strings = {"e77903f3", "bdb322fd", "d1334c59", "c84da666", "049d7639", "1daf23ee"})
    @Tag("slow")
    void openWindows_closeWithTheResultsOfABatch(String release, @TempDir Path directory) throws Exception {
        Release.unzip("state-" + release + "-time.zip", directory);
        String address = "embedded:" + directory.resolve("time");
        writeOrders(address, STORED_ORDERS, ALL_ORDERS);

        catchUpAndThen(address, () -> {});

        assertThat(finalResults(address)).isEqualTo(batchResults());
    }

    static void writeArchive(Path directory) throws InterruptedException {
        String address = "embedded:" + directory.resolve("time");
        Release.createLog(address, 2, List.of("orders", "results"));
        writeOrders(address, 0, STORED_ORDERS);
        catchUpAndThen(address, Release::halt);
    }

    private static void writeOrders(String address, int startOrder, int endOrder) {
        try (var orders = TopicWriter.open(address, "orders", STRING.serializer(), STRING.serializer())) {
            for (int order = startOrder; order < endOrder; order++) {
                orders.write("o" + order, customer(order), timestamp(order));
            }
        }
    }

    private static void catchUpAndThen(String address, Runnable beforeClose) throws InterruptedException {
        var config = new StreamsConfig(Map.of("application.id", "released-time", "bootstrap.servers", address));
        try (var app = new StreamsApp(topology(), config)) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(2)))
                    .as(() -> "caught up: " + app.state() + " " + app.failure())
                    .isTrue();
            beforeClose.run();
        }
    }

    /** The order of the operators must not change: generated store and topic names depend on it. */
    private static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream("orders", Consumed.with(STRING, STRING))
                .selectKey((id, customer) -> customer)
                .repartition(Repartitioned.with(STRING, STRING).withName("by-customer"));
        KStream<Windowed<String>, Long> minutes = orders.groupByKey(Grouped.with(STRING, STRING))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                .count(Materialized.as("minutes"))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())
                        .withName("final"))
                .toStream();
        minutes.selectKey((key, count) -> resultKey("minute " + key.key(), key))
                .to("results", Produced.with(STRING, LONG));
        minutes.groupBy((key, count) -> "all", Grouped.with("to-one", STRING, LONG))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(TEN_MINUTES))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce(Long::sum, Materialized.as("totals"))
                .toStream((key, total) -> resultKey("total", key))
                .to("results", Produced.with(STRING, LONG));
        orders.filter((customer, value) -> customer.equals(RARE_CUSTOMER))
                .groupByKey(Grouped.with(STRING, STRING))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(TEN_MINUTES))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(Materialized.as("rare"))
                .toStream((key, count) -> resultKey("rare", key))
                .to("results", Produced.with(STRING, LONG));
        return builder.build();
    }

    private static String resultKey(String name, Windowed<String> key) {
        return name + " " + key.window().start();
    }

    private static List<String> finalResults(String address) {
        List<String> results = new ArrayList<>();
        try (var reader = TopicReader.open(address, "results", STRING.deserializer(), LONG.deserializer())) {
            for (ConsumerRecord<String, Long> record : reader.readAll()) {
                long windowStart =
                        Long.parseLong(record.key().substring(record.key().lastIndexOf(' ') + 1));
                if (windowStart < timestamp(COMPARED_ORDERS)) {
                    results.add(record.key() + "=" + record.value());
                }
            }
        }
        return results.stream().sorted().toList();
    }

    private static List<String> batchResults() {
        Map<String, Long> counts = new HashMap<>();
        for (int order = 0; order < COMPARED_ORDERS; order++) {
            counts.merge("minute " + customer(order) + " " + windowStart(order, MINUTE), 1L, Long::sum);
            counts.merge("total " + windowStart(order, TEN_MINUTES), 1L, Long::sum);
            if (customer(order).equals(RARE_CUSTOMER)) {
                counts.merge("rare " + windowStart(order, TEN_MINUTES), 1L, Long::sum);
            }
        }
        return counts.entrySet().stream()
                .map(count -> count.getKey() + "=" + count.getValue())
                .sorted()
                .toList();
    }

    private static long windowStart(int order, Duration size) {
        return timestamp(order) - timestamp(order) % size.toMillis();
    }

    private static String customer(int order) {
        return "c" + new SplittableRandom(order).nextInt(20);
    }

    private static long timestamp(int order) {
        return FIRST_TIMESTAMP + order * 1_000L;
    }
}
