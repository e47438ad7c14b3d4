package io.streamwright.dsl.operator.window;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.QuickShare;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A count in hopping windows, which adds the records of a transaction slice by slice. */
@Tag("slow")
final class HoppingCountTest {
    private static final Duration SIZE = Duration.ofMillis(10);
    private static final TimeWindows WINDOWS =
            TimeWindows.ofSizeWithNoGrace(SIZE).advanceBy(Duration.ofMillis(2));

    private final List<Long> written = new ArrayList<>();

    static Stream<Arguments> windowsAndInputs() {
        Stream<Arguments> onThreePartitions =
                Stream.of(arguments(3, 0, 1, 3), arguments(4, 5, 14, 3), arguments(1, 20, 14, 3));
        return Stream.concat(
                Stream.of(arguments(2, 0, 1, 1), arguments(4, 3, 14, 1)), QuickShare.of(onThreePartitions, 0, 3));
    }

    @ParameterizedTest
    @MethodSource("windowsAndInputs")
    void count_forwardsTheSameUpdatesAsAnAggregator(int advanceMs, int graceMs, int disorderMs, int partitions) {
        var windows =
                TimeWindows.ofSizeAndGrace(SIZE, Duration.ofMillis(graceMs)).advanceBy(Duration.ofMillis(advanceMs));

        List<String> counted = updates(windows, disorderMs, partitions, grouped -> grouped.count(counts()));
        List<String> added = updates(
                windows,
                disorderMs,
                partitions,
                grouped -> grouped.aggregate(() -> 0L, (key, value, sum) -> sum + 1, counts()));

        assertThat(counted).hasSizeGreaterThan(100).isEqualTo(added);
    }

    @Test
    void recordsOfASlice_writeEachWindowOnce() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in").groupByKey().windowedBy(WINDOWS).count(countingWrites());

        pipeThree(builder);

        assertThat(written).containsExactly(3L, 3L, 3L, 3L, 3L);
    }

    @Test
    void partialCountsOfASlice_writeEachWindowOnce() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy((key, value) -> value)
                .windowedBy(WINDOWS)
                .count(countingWrites());

        try (var driver = driver(builder, 3, Map.of("dsl.combine.counts", true))) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            IntStream.range(0, 30).forEach(key -> input.pipeInput("p" + key, "a", 100));
            driver.commit();
        }

        assertThat(written)
                .as("the sums of several of the three partial counts")
                .filteredOn(count -> count > 15)
                .containsExactly(30L, 30L, 30L, 30L, 30L);
    }

    @Test
    void heldCounts_countAsUncommittedState() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in").groupByKey().windowedBy(WINDOWS).count(countingWrites());

        try (var driver = driver(builder, 1, Map.of("statestore.uncommitted.max.bytes", 10_000))) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            IntStream.range(0, 100).forEach(key -> input.pipeInput("k" + key, "a", 100));

            assertThat(written).as("the task has committed early").isNotEmpty();
        }
    }

    private Materialized<String, Long, WindowStore<Bytes, byte[]>> countingWrites() {
        Serde<Long> noting = Serdes.serdeFrom(
                (topic, count) -> {
                    written.add(count);
                    return new LongSerializer().serialize(topic, count);
                },
                new LongDeserializer());
        return Materialized.with(null, noting);
    }

    @Test
    void processorThatSharesTheStore_seesEachRecordCounted() {
        List<Long> seen = new ArrayList<>();
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream("in");
        in.groupByKey().windowedBy(WINDOWS).count(counts());
        in.process(
                () -> new ContextualProcessor<String, String, Void, Void>() {
                    @Override
                    public void process(Record<String, String> record) {
                        TimestampedWindowStore<String, Long> store = context().getStateStore("counts");
                        seen.add(store.fetch("a", 100).value());
                    }
                },
                "counts");

        pipeThree(builder);

        assertThat(seen).containsExactly(1L, 2L, 3L);
    }

    private static void pipeThree(StreamsBuilder builder) {
        try (var driver = driver(builder, 1)) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            List.of("1", "2", "3").forEach(value -> input.pipeInput("a", value, 100));
            driver.commit();
        }
    }

    /** Returns the updates with their timestamps, headers and origins, and then the late records. */
    private static List<String> updates(
            TimeWindows windows,
            int disorderMs,
            int partitions,
            Function<TimeWindowedKStream<String, String>, KTable<Windowed<String>, Long>> aggregation) {
        var builder = new StreamsBuilder();
        aggregation
                .apply(builder.<String, String>stream("in")
                        .groupBy((key, value) -> value)
                        .windowedBy(windows))
                .toStream((window, count) -> window.toString())
                .processValues(Describing::new)
                .to("out");
        try (var driver = driver(builder, partitions)) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            Random random = new Random(1);
            for (int index = 0; index < 1_200; index++) {
                var headers = new RecordHeaders();
                if (random.nextBoolean()) {
                    headers.add("record-" + index, null);
                }
                long timestamp = index / 4L + random.nextInt(disorderMs);
                input.pipeInput(new TestRecord<>(
                        "p" + random.nextInt(20),
                        "k" + (random.nextBoolean() ? 0 : random.nextInt(12)),
                        headers,
                        timestamp));
                if (index % 200 == 199) {
                    driver.commit();
                }
            }
            List<String> updates = new ArrayList<>();
            for (String topic : List.of("out", "late")) {
                driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                        .readRecordsToList()
                        .forEach(record -> updates.add(record.key() + "=" + record.value() + "@" + record.timestamp()));
            }
            return updates;
        }
    }

    private static Materialized<String, Long, WindowStore<Bytes, byte[]>> counts() {
        return Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("counts")
                .withValueSerde(Serdes.Long());
    }

    private static TopologyTestDriver driver(StreamsBuilder builder, int partitions) {
        return driver(builder, partitions, Map.of());
    }

    private static TopologyTestDriver driver(StreamsBuilder builder, int partitions, Map<String, ?> more) {
        var settings = new Properties();
        settings.putAll(more);
        settings.put("application.id", "app");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put("late.records.topic", "late");
        var driver = new TopologyTestDriver(builder.build(settings), settings, Instant.EPOCH, Map.of("in", partitions));
        driver.commitByHand();
        return driver;
    }

    private static final class Describing extends ContextualFixedKeyProcessor<String, Long, String> {
        @Override
        public void process(FixedKeyRecord<String, Long> record) {
            long offset = context().recordMetadata().orElseThrow().offset();
            context().forward(record.withValue(record.value() + " " + record.headers() + " from offset " + offset));
        }
    }
}
