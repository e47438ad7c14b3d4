package io.streamwright.dsl.operator;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.TestInputTopic;
import io.streamwright.testing.TestOutputTopic;
import io.streamwright.testing.TopologyTestDriver;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One record makes more results due than fit into a transaction. */
@Tag("slow")
class LargeEmissionTest {
    private static final int KEYS = 21_000;
    private static final TimeWindows WINDOWS = TimeWindows.ofSizeWithNoGrace(ofMillis(10));

    enum Emitter {
        SUPPRESS,
        WINDOW_CLOSE,
        WINDOW_CLOSE_AND_DELETE,
        SESSION_CLOSE,
        LEFT_JOIN,
        TABLE_JOIN_GRACE,
        TIME_TO_LIVE
    }

    @ParameterizedTest
    @EnumSource
    void crashDuringTheEmission_losesAndRepeatsNothing(Emitter emitter) {
        var builder = new StreamsBuilder();
        var seen = new AtomicInteger();
        results(emitter, builder)
                .peek((key, value) -> {
                    if (seen.incrementAndGet() == KEYS - 100) {
                        throw new IllegalStateException("injected");
                    }
                })
                .to("out");
        try (TopologyTestDriver driver = filled(builder)) {
            TestOutputTopic<String, String> out = output(driver);
            assertThatThrownBy(() -> input(driver, "in").pipeInput("closer", "", 1_000_000))
                    .hasRootCauseMessage("injected");
            assertThat(out.getQueueSize()).as("committed before the crash").isBetween(KEYS / 2L, KEYS - 100L);

            driver.crash();
            driver.restart();

            List<String> keys =
                    out.readKeyValuesToList().stream().map(result -> result.key).toList();
            assertThat(keys.size()).isEqualTo(KEYS);
            assertThat(Set.copyOf(keys).size()).isEqualTo(KEYS);
        }
    }

    @Test
    void resultOfTheClosingRecord_doesNotMakeTheRestLate() {
        var builder = new StreamsBuilder();
        KStream<String, String> in = builder.stream("in");
        leftJoin(in, builder)
                .merge(in.filter((key, value) -> key.equals("closer")))
                .groupByKey()
                .windowedBy(WINDOWS)
                .reduce((sum, value) -> sum)
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, value) -> window.key())
                .to("out");
        try (TopologyTestDriver driver = filled(builder)) {
            input(driver, "in").pipeInput("closer", "", 1_000_000);

            assertThat(output(driver).getQueueSize()).isEqualTo(KEYS);
        }
    }

    private static KStream<String, String> results(Emitter emitter, StreamsBuilder builder) {
        KStream<String, String> in = builder.stream("in");
        return switch (emitter) {
            case SUPPRESS ->
                keys(in.groupByKey()
                        .windowedBy(WINDOWS)
                        .count()
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())));
            case WINDOW_CLOSE ->
                keys(in.groupByKey()
                        .windowedBy(WINDOWS)
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count());
            case WINDOW_CLOSE_AND_DELETE ->
                in.groupByKey()
                        .windowedBy(WINDOWS)
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count(Materialized.as("counts"))
                        .toStream()
                        .process(DeleteWindow::new, "counts");
            case SESSION_CLOSE ->
                keys(in.groupByKey()
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(ofMillis(10)))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count());
            case LEFT_JOIN -> leftJoin(in, builder);
            case TABLE_JOIN_GRACE ->
                in.leftJoin(
                        builder.table(
                                "other",
                                Materialized.<String, String>as(
                                        Stores.persistentVersionedKeyValueStore("versions", ofMillis(100)))),
                        (left, right) -> left,
                        Joined.<String, String, String>as("join").withGracePeriod(ofMillis(10)));
            case TIME_TO_LIVE ->
                in.toTable(Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("rows")
                                .withTimeToLive(ofMillis(10)))
                        .toStream()
                        .filter((key, value) -> value == null);
        };
    }

    private static KStream<String, String> leftJoin(KStream<String, String> in, StreamsBuilder builder) {
        return in.leftJoin(
                builder.<String, String>stream("other"),
                (left, right) -> left,
                JoinWindows.ofTimeDifferenceWithNoGrace(ofMillis(10)));
    }

    private static KStream<String, String> keys(KTable<Windowed<String>, Long> counts) {
        return counts.toStream((window, count) -> window.key()).mapValues(count -> count.toString());
    }

    private static TopologyTestDriver filled(StreamsBuilder builder) {
        var settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        var driver = new TopologyTestDriver(builder.build(), settings);
        driver.commitByHand();
        driver.crash(); // a backlog is processed faster than single records
        TestInputTopic<String, String> in = input(driver, "in");
        for (int key = 0; key < KEYS; key++) {
            in.pipeInput("key-" + key, "", key % 10);
        }
        driver.restart();
        driver.commitEachRecord();
        return driver;
    }

    private static TestInputTopic<String, String> input(TopologyTestDriver driver, String topic) {
        return driver.createInputTopic(topic, new StringSerializer(), new StringSerializer());
    }

    private static TestOutputTopic<String, String> output(TopologyTestDriver driver) {
        return driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
    }

    private static final class DeleteWindow extends ContextualProcessor<Windowed<String>, Long, String, String> {
        @Override
        public void process(Record<Windowed<String>, Long> result) {
            WindowStore<String, ?> counts = context().getStateStore("counts");
            counts.put(result.key().key(), null, result.key().window().start());
            context().forward(result.withKey(result.key().key()).withValue(""));
        }
    }
}
