package io.streamwright.testing;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The differences between {@link TopologyTestDriver#asInProduction} and the constructors. */
class DriverAsInProductionTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    private TopologyTestDriver driver;

    @AfterEach
    void close() {
        driver.close();
    }

    @Test
    void onePartition_windowWaitsForUnmatchedResults() {
        start(countsOfMatchedAndUnmatched(), 1);

        pipeMatchedAndUnmatched();

        assertThat(output()).containsExactly("0=1", "50=1");
    }

    @Test
    void constructorWithOnePartition_dropsUnmatchedResultsAsKafkaStreamsDoes() {
        driver = new TopologyTestDriver(countsOfMatchedAndUnmatched(), settings());

        pipeMatchedAndUnmatched();

        assertThat(output()).containsExactly("50=1");
    }

    @Test
    void silentPartition_holdsTimeBackForTheIdleTime() {
        count(builder.<String, String>stream("in").repartition());
        start(builder.build(), 2);
        pipe("in", 0, 0);
        pipe("in", 0, 100);
        pipe("in", 1, 1);

        driver.advanceWallClockTime(ofMillis(999));
        assertThat(output()).isEmpty();
        driver.advanceWallClockTime(ofMillis(1));
        assertThat(output()).containsExactly("0=2");
    }

    @Test
    void longAdvance_runsAWallClockPunctuationOnce() {
        builder.<String, String>stream("in")
                .process(() -> new Punctuating(PunctuationType.WALL_CLOCK_TIME))
                .to("out");
        start(builder.build(), 1);

        driver.advanceWallClockTime(Duration.ofDays(365));

        assertThat(output()).hasSize(1);
    }

    @Test
    void taskReadsItsOwnRepartitionTopic_punctuationWaitsForIt() {
        KStream<String, String> in = builder.stream("in");
        KStream<String, String> repartitioned = in.repartition();
        repartitioned.merge(in).to("both");
        repartitioned
                .process(() -> new Punctuating(PunctuationType.STREAM_TIME))
                .to("out");
        start(builder.build(), 1);
        driver.commitByHand();

        pipe("in", 0, 0);
        pipe("in", 0, 100);
        driver.commit();

        assertThat(output()).containsSubsequence("record at 0", "punctuation at 100");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5_000})
    void suppressionWaitsForOneSideOfAJoin_windowBehindItWaitsToo(long idleMs) {
        KStream<String, String> in = builder.stream("in");
        TimeWindows windows = TimeWindows.ofSizeWithNoGrace(ofMillis(10));
        KStream<String, String> rare = in.filter((key, value) -> value.equals("at 2000"));
        count(in.groupByKey()
                .windowedBy(windows)
                .count()
                .outerJoin(
                        rare.groupByKey().windowedBy(windows).count(),
                        (all, few) -> 1L,
                        Materialized.with(null, Serdes.Long()))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, one) -> window.key())
                .mapValues(one -> "final"));
        start(builder.build(), 1);

        List.of(0L, 1_000L).forEach(timestamp -> pipe("in", 0, timestamp));
        driver.advanceWallClockTime(ofMillis(idleMs));
        pipe("in", 0, 2_000);

        assertThat(output()).containsExactly("0=1", "1000=1");
    }

    private Topology countsOfMatchedAndUnmatched() {
        count(builder.<String, String>stream("in")
                .leftJoin(
                        builder.<String, String>stream("other"),
                        (left, right) -> left,
                        JoinWindows.ofTimeDifferenceAndGrace(ofMillis(1), ofMillis(100))));
        return builder.build();
    }

    private void pipeMatchedAndUnmatched() {
        pipe("in", 0, 0);
        for (long timestamp : List.of(50L, 1_000L)) {
            pipe("in", 0, timestamp);
            pipe("other", 0, timestamp);
        }
    }

    private static void count(KStream<String, String> records) {
        records.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(ofMillis(10)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count()
                .toStream()
                .mapValues((key, count) -> key.window().start() + "=" + count)
                .selectKey((key, count) -> key.key())
                .to("out");
    }

    private void start(Topology topology, int partitions) {
        driver = TopologyTestDriver.asInProduction(topology, settings(), Instant.EPOCH, Map.of("in", partitions));
    }

    private static Properties settings() {
        var settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        return settings;
    }

    private void pipe(String topic, int partition, long timestamp) {
        driver.createInputTopic(topic, new StringSerializer(), new StringSerializer())
                .pipeInputTo(partition, new TestRecord<>("key", "at " + timestamp, Instant.ofEpochMilli(timestamp)));
    }

    private List<String> output() {
        return driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                .readValuesToList();
    }

    private static final class Punctuating extends ContextualProcessor<String, String, String, String> {
        private final PunctuationType type;

        Punctuating(PunctuationType type) {
            this.type = type;
        }

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            context.schedule(
                    ofMillis(10),
                    type,
                    timeMs -> context.forward(new Record<>("key", "punctuation at " + timeMs, timeMs)));
        }

        @Override
        public void process(Record<String, String> record) {
            context().forward(record.withValue("record at " + record.timestamp()));
        }
    }
}
