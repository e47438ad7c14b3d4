package io.streamwright.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.loop.MemoryBudget;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.TestInputTopic;
import io.streamwright.testing.TopologyTestDriver;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The values of the metrics of nodes, topics, tasks and stores. */
final class MetricValuesTest {
    private static final String NODE = "stream-processor-node-metrics";
    private static final String TOPIC = "stream-topic-metrics";
    private static final String TASK = "stream-task-metrics";
    private static final String STATE = "stream-state-metrics";
    private static final long NOW_MS = 10_000;

    private final StreamsBuilder builder = new StreamsBuilder();

    private TopologyTestDriver driver;
    private TestInputTopic<String, String> in;

    @AfterEach
    void close() {
        driver.close();
    }

    @Test
    void nodesAndTopics_countWhatReachesThem() {
        builder.<String, String>stream("in", Consumed.as("source"))
                .filter((key, value) -> value.length() > 1, Named.as("filter"))
                .to((key, value, context) -> "out-" + key, Produced.as("sink"));
        start();

        in.pipeInput("a", "1", 7_000);
        in.pipeInput("a", "22", 7_000);
        in.pipeInput("b", "333", 7_000);

        assertThat(value(NODE, "process-total", "source")).isEqualTo(3.0);
        assertThat(value(NODE, "process-total", "filter")).isEqualTo(3.0);
        assertThat(value(NODE, "process-total", "sink")).isEqualTo(2.0);
        assertThat(value(TOPIC, "records-consumed-total", "in")).isEqualTo(3.0);
        assertThat(value(TOPIC, "bytes-consumed-total", "in")).isEqualTo(9.0);
        assertThat(value(TOPIC, "records-produced-total", "out-a")).isEqualTo(1.0);
        assertThat(value(TOPIC, "bytes-produced-total", "out-b")).isEqualTo(4.0);
    }

    @Test
    void recordBehindStreamTime_showsInLatenessAndEndToEndLatency() {
        builder.<String, String>stream("in").to("out", Produced.as("sink"));
        start();

        in.pipeInput("a", "1", 9_000);
        in.pipeInput("a", "2", 6_000);

        assertThat(value(TASK, "record-lateness-max", "0_0")).isEqualTo(3_000.0);
        assertThat(value(TASK, "stream-time", "0_0")).isEqualTo(9_000.0);
        assertThat(value(NODE, "record-e2e-latency-min", "sink")).isEqualTo(1_000.0);
        assertThat(value(NODE, "record-e2e-latency-max", "sink")).isEqualTo(4_000.0);
    }

    @Test
    void suppression_showsItsBufferAndEmissions() {
        builder.<String, String>table("in")
                .suppress(Suppressed.<String>untilTimeLimit(Duration.ofMillis(10), Suppressed.BufferConfig.unbounded())
                        .withName("hold"));
        start();

        in.pipeInput("a", "1", 0);
        in.pipeInput("b", "1", 10);

        assertThat(value(STATE, "suppression-buffer-count-max", "hold-store")).isEqualTo(2.0);
        assertThat(value(NODE, "suppression-emit-total", "hold")).isEqualTo(1.0);
    }

    @Test
    void punctuations_areCountedAndTimed() {
        builder.<String, String>stream("in").process(() -> new ContextualProcessor<String, String, Void, Void>() {
            @Override
            public void init(ProcessorContext<Void, Void> context) {
                context.schedule(Duration.ofSeconds(1), PunctuationType.WALL_CLOCK_TIME, time -> spin(2));
            }

            @Override
            public void process(Record<String, String> record) {}
        });
        start();

        driver.advanceWallClockTime(Duration.ofSeconds(1));
        driver.advanceWallClockTime(Duration.ofSeconds(1));

        assertThat(value(TASK, "punctuate-total", "0_0")).isEqualTo(2.0);
        assertThat(number(TASK, "punctuate-latency-avg", "0_0")).as("ns").isGreaterThanOrEqualTo(2e6);
        String thread = Thread.currentThread().getName();
        assertThat(number("stream-thread-metrics", "punctuate-latency-avg", thread))
                .as("ms")
                .isBetween(2.0, 60_000.0);
        assertThat(number("stream-thread-metrics", "punctuate-ratio", thread)).isStrictlyBetween(0.0, 1.0);
    }

    @Test
    void storeOperations_showOnlyUnderTheirOwnNames() {
        builder.table("in", Materialized.as(Stores.inMemoryKeyValueStore("rows")));
        start();
        KeyValueStore<String, String> rows = driver.getKeyValueStore("rows");

        in.pipeInput("a", "1");
        in.pipeInput("b", "1");
        try (KeyValueIterator<String, String> all = rows.all()) {
            assertThat(all.hasNext()).isTrue();
            assertThat(value(STATE, "num-open-iterators", "rows")).isEqualTo(1L);
        }

        for (String used : List.of("put", "all", "commit")) {
            assertThat(number(STATE, used + "-rate", "rows")).as(used).isPositive();
            assertThat(number(STATE, used + "-latency-avg", "rows")).as(used).isNotNaN();
        }
        assertThat(value(STATE, "range-rate", "rows")).isEqualTo(0.0);
        assertThat(number(STATE, "range-latency-avg", "rows")).isNaN();
        assertThat(value(STATE, "num-open-iterators", "rows")).isEqualTo(0L);
        assertThat(metric(STATE, "num-keys", "rows").metricName().tags()).containsKey("in-memory-state-id");
        assertThat(value(STATE, "num-keys", "rows")).isEqualTo(2L);
    }

    @Test
    void persistentStore_countsKeysThatAreStillOnTheHeap_andCanBeReadAfterItCloses() {
        builder.table("in", Materialized.as("rows"));
        start();
        in.pipeInput("a", "1");
        in.pipeInput("b", "1");

        assertThat(value(STATE, "estimate-num-keys", "rows")).isEqualTo(BigInteger.TWO);
        assertThat(number(STATE, "state-memory-bytes", "rows")).isPositive();
        Metric capacity = metric(STATE, "block-cache-capacity", "rows");
        assertThat(capacity.metricValue()).isEqualTo(BigInteger.valueOf(MemoryBudget.PROCESS.rocksDbCacheBytes()));

        driver.close();
        assertThat(capacity.metricValue()).isEqualTo(BigInteger.ZERO);
    }

    @Test
    void storeWasFlushed_itsFileCountsAsOpen() {
        builder.table("in", Materialized.as("rows"));
        start();
        assertThat(number(STATE, "number-open-files", "rows")).isZero();
        in.pipeInput("a", "1");

        driver.crash();
        driver.restart();

        assertThat(number(STATE, "number-open-files", "rows")).isEqualTo(1);
    }

    @Test
    void globalStore_hasTheMetricsOfAStore() {
        builder.globalTable("in", Materialized.as("rows"));
        start();

        in.pipeInput("a", "1");

        assertThat(value(STATE, "estimate-num-keys", "-1_-1")).isEqualTo(BigInteger.ONE);
    }

    @Test
    void levelDebug_recordsRocksDbStatistics() {
        builder.<String, String>stream("in").groupByKey().count(Materialized.as("rows"));
        start("metrics.recording.level", "DEBUG", "state.memory.max.bytes", "0");

        in.pipeInput("a", "1");
        in.pipeInput("a", "1");

        assertThat(number(STATE, "bytes-written-total", "rows")).isPositive();
        assertThat(number(STATE, "bytes-read-total", "rows")).isPositive();
        assertThat(number(STATE, "memtable-hit-ratio", "rows")).isBetween(0.01, 1.0);
    }

    @Test
    void recordForAnInvalidTopic_leavesNoMetrics() {
        builder.<String, String>stream("in").to((key, value, context) -> key);
        start("production.exception.handler", Skipping.class.getName());

        in.pipeInput("no topic!", "1");
        in.pipeInput("out", "1");

        assertThat(driver.metrics().keySet())
                .filteredOn(name -> name.name().equals("records-produced-total"))
                .map(name -> name.tags().get("topic"))
                .containsExactly("out");
    }

    public static final class Skipping implements ProductionExceptionHandler {
        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
            return Response.resume();
        }

        @Override
        public void configure(Map<String, ?> configs) {}
    }

    @Test
    void readsOfCachedState_haveAHitRatioOfOne() {
        builder.<String, String>stream("in").groupByKey().count(Materialized.as("rows"));
        start();

        await().pollInSameThread().atMost(Duration.ofSeconds(30)).until(() -> {
            in.pipeInput("a", "1");
            return number("stream-record-cache-metrics", "hit-ratio-avg", "0_0-rows") == 1.0;
        });
    }

    private static void spin(long ms) {
        long end = System.nanoTime() + Duration.ofMillis(ms).toNanos();
        while (System.nanoTime() < end) {
            Thread.onSpinWait();
        }
    }

    private void start(String... more) {
        var settings = new Properties();
        settings.putAll(
                Map.of("default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
        for (int index = 0; index < more.length; index += 2) {
            settings.put(more[index], more[index + 1]);
        }
        driver = new TopologyTestDriver(builder.build(), settings, Instant.ofEpochMilli(NOW_MS));
        in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
    }

    private double number(String group, String name, String tagValue) {
        return ((Number) value(group, name, tagValue)).doubleValue();
    }

    private Object value(String group, String name, String tagValue) {
        return metric(group, name, tagValue).metricValue();
    }

    private Metric metric(String group, String name, String tagValue) {
        List<? extends Metric> found = driver.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals(group)
                        && metric.metricName().name().equals(name)
                        && metric.metricName().tags().containsValue(tagValue))
                .toList();
        assertThat(found).as("%s of %s", name, tagValue).hasSize(1);
        return found.get(0);
    }
}
