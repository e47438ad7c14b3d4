package io.streamwright.task.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Branched;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.TopologyTestDriver;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TableWritesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();
    private TopologyTestDriver driver;
    private long nowMs;

    enum Kind {
        CACHED,
        CACHE_SIZE_ZERO,
        TIME_TO_LIVE,
        LOOKED_UP_BY_A_STREAM,
        CACHING_DISABLED;

        boolean echoesWrites() {
            return this != CACHE_SIZE_ZERO && this != CACHING_DISABLED;
        }
    }

    @AfterEach
    void close() {
        driver.close();
    }

    @ParameterizedTest
    @EnumSource
    void punctuatorDeletesARow_totalLosesIt(Kind kind) {
        KTable<String, Long> sums = sums(kind);
        atInit(
                sums.toStream(),
                context -> context.schedule(
                        SECOND,
                        PunctuationType.WALL_CLOCK_TIME,
                        time -> rows(context).delete("ann")));
        start(sums);
        pipe("in", "ann", 100);
        pipe("in", "bob", 20);

        driver.advanceWallClockTime(SECOND);
        pipe("in", "ann", 3);

        assertThat(values("total")).containsExactly(100L, 120L, 20L, 23L);
        assertThat(values("out")).containsExactly(100L, 20L, null, 3L);
    }

    @ParameterizedTest
    @EnumSource
    void timerDeletesARow_totalLosesIt(Kind kind) {
        KTable<String, Long> sums = sums(kind);
        var timers = new TimerStore<>("timers", Serdes.String(), Serdes.String());
        builder.addStateStore(timers.builder());
        sums.toStream()
                .process(
                        initializing(context -> context.timers(
                                        timers, timer -> rows(context).delete(timer.key()))
                                .setInEventTime("ann", "end", 50, "")),
                        "sums",
                        "timers");
        start(sums);
        pipe("in", "ann", 100);

        nowMs = 60;
        pipe("in", "bob", 20);

        assertThat(values("total")).endsWith(20L);
    }

    @ParameterizedTest
    @EnumSource
    void initWritesBeforeTheTableIsInitialized_rowCountsOnce(Kind kind) {
        KStream<String, Long> early = builder.stream("other");
        early.process(
                initializing(context -> rows(context).put("seed", ValueAndTimestamp.make(5L, 0))), Named.as("seeder"));
        observe(sums(kind));
        open(builder.build().connectProcessorAndStateStores("seeder", "sums"));

        driver.crash();
        driver.restart();
        pipe("in", "ann", 1);

        assertThat(values("total")).endsWith(6L);
    }

    @ParameterizedTest
    @EnumSource
    void downstreamProcessorResetsEachRow_isForwardedInTheSameCommit(Kind kind) {
        KTable<String, Long> sums = sums(kind);
        rewrite(sums.toStream(), value -> 1L);
        start(sums);

        pipe("in", "ann", 100);
        driver.crash();
        driver.restart();

        assertThat(values("total")).endsWith(1L);
        assertThat(values("out")).containsExactly(100L, 1L);
    }

    @ParameterizedTest
    @EnumSource
    void downstreamProcessorNeverStopsWriting_taskCommitsATrueTotal(Kind kind) {
        KTable<String, Long> sums = sums(kind);
        rewrite(sums.toStream(), value -> value + 1);
        start(sums);

        pipe("in", "ann", 1);

        assertThat(values("total"))
                .endsWith(driver.<String, Long>getKeyValueStore("sums").get("ann"));
    }

    @ParameterizedTest
    @EnumSource
    void writerSharesTheTablesStream_onlyItGetsNoEcho(Kind kind) {
        KStream<String, Long> updates =
                sums(kind).filter((_, _) -> true).toStream().peek((_, _) -> {});
        List<Long> seen = new ArrayList<>();
        rewrite(updates.peek((_, sum) -> seen.add(sum)), value -> 1L);
        updates.to("out");
        open(builder.build());

        assertThat(Warnings.of(TableWrites.class, () -> pipe("in", "ann", 100))).isEmpty();

        assertThat(values("out")).containsExactly(100L, 1L);
        assertThat(seen).isEqualTo(kind.echoesWrites() ? List.of(100L, 1L) : List.of(100L));
    }

    @ParameterizedTest
    @EnumSource
    void otherStreamWrites_outputFollows(Kind kind) {
        KTable<String, Long> sums = sums(kind);
        rewrite(builder.stream("other"), value -> value == 0 ? null : value);
        start(sums);

        pipe("in", "ann", 100);
        pipe("other", "ann", 7);
        pipe("other", "ann", 0);

        assertThat(values("out")).containsExactly(100L, 7L, null);
    }

    @ParameterizedTest
    @EnumSource
    void branchOfTheWriterMissesAWrite_isNamedOnce(Kind kind) {
        KTable<String, Long> sums = sums(kind);
        KStream<String, Long> copies =
                sums.mapValues(sum -> sum, Materialized.as("echo")).toStream();
        rewrite(copies, value -> 1L);
        copies.to("copies");
        start(sums);

        List<String> warnings = Warnings.of(TableWrites.class, () -> {
            pipe("in", "ann", 100);
            pipe("in", "bob", 20);
        });

        assertThat(warnings)
                .hasSize(kind.echoesWrites() ? 0 : 1)
                .allMatch(line -> line.contains("store sums") && line.contains("Topics [copies] and stores [echo]"));
    }

    @Test
    void cachingDisabledAndWriterBehindASplit_outputWithOtherKeysFollows() {
        KStream<String, Long> updates = sums(Kind.CACHING_DISABLED).toStream().selectKey((key, _) -> key);
        updates.split()
                .branch((_, sum) -> sum < 0)
                .defaultBranch(Branched.withConsumer(rest -> rewrite(rest, value -> 1L)));
        updates.to("out");
        open(builder.build());

        pipe("in", "ann", 100);

        assertThat(values("out")).containsExactly(100L, 1L);
    }

    @Test
    void cachingDisabledAndOnlyTheWriterMissesAWrite_doesNotWarn() {
        rewrite(sums(Kind.CACHING_DISABLED).toStream(), value -> 1L);
        open(builder.build());

        assertThat(Warnings.of(TableWrites.class, () -> pipe("in", "ann", 100))).isEmpty();
    }

    @Test
    void cachingDisabledAndWriterBehindARepartition_getsNoEcho() {
        KTable<String, Long> sums = sums(Kind.CACHING_DISABLED);
        rewrite(
                sums.groupBy(KeyValue::pair)
                        .reduce(Long::sum, (sum, old) -> sum - old)
                        .toStream(),
                value -> Math.min(10, value + 1));
        start(sums);

        pipe("in", "ann", 1);

        assertThat(values("total")).endsWith(2L);
    }

    @ParameterizedTest
    @EnumSource
    void transformerWritesToItsInputTable_totalFollows(Kind kind) {
        KTable<String, Long> sums = sums(kind);
        sums.transformValues(
                () -> new ValueTransformerWithKey<String, Long, Long>() {
                    private KeyValueStore<String, ValueAndTimestamp<Long>> store;

                    @Override
                    public void init(io.streamwright.processor.ProcessorContext context) {
                        store = context.getStateStore("sums");
                    }

                    @Override
                    public Long transform(String key, Long value) {
                        store.delete("ann");
                        return value;
                    }

                    @Override
                    public void close() {}
                },
                "sums");
        start(sums);

        pipe("in", "ann", 100);
        pipe("in", "bob", 20);

        assertThat(values("total")).endsWith(20L);
    }

    @Test
    void cachingDisabledAndAProcessorThatOnlyReads_itsTotalFollows() {
        KTable<String, Long> sums = sums(Kind.CACHING_DISABLED);
        rewrite(sums.toStream(), value -> 0L);
        KStream<String, Long> copies =
                sums.mapValues(sum -> sum, Materialized.as("copy")).toStream();
        onRecord(copies, (context, record) -> rows(context).get(record.key()));
        start(sums);

        pipe("in", "ann", 100);

        assertThat(stored("copy", "ann")).isZero();
    }

    @Test
    void wallClockPunctuatorDeletesAWindow_closesNoOther() {
        KTable<Windowed<String>, Long> counts = builder.<String, Long>stream("in")
                .groupByKey(Grouped.with(Serdes.String(), Serdes.Long()))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(SECOND))
                .count(Materialized.as("sums"));
        counts.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, count) -> window.key())
                .to("out");
        atInit(
                builder.stream("other"),
                context -> context.schedule(
                        Duration.ofDays(1),
                        PunctuationType.WALL_CLOCK_TIME,
                        time -> context.<WindowStore<String, ?>>getStateStore("sums")
                                .put("ann", null, 0)));
        open(builder.build());
        pipe("in", "ann", 1);
        pipe("in", "bob", 1);

        driver.advanceWallClockTime(Duration.ofDays(1));
        assertThat(values("out")).isEmpty();

        nowMs = 5_000;
        pipe("in", "cy", 1);
        assertThat(values("out")).containsExactly(1L);
    }

    @Test
    @Tag("slow")
    void eachUpdateCausesTwoWrites_taskCommitsATrueTotal() {
        KTable<String, Long> sums = sums(Kind.LOOKED_UP_BY_A_STREAM);
        var revision = new AtomicLong();
        onRecord(sums.toStream(), (context, record) -> {
            assertThat(revision.get()).isLessThan(100_000);
            List.of("ann", "bob")
                    .forEach(key -> rows(context).put(key, ValueAndTimestamp.make(revision.incrementAndGet(), 0)));
        });
        start(sums);

        pipe("in", "ann", 0);

        assertThat(values("total")).endsWith(stored("sums", "ann") + stored("sums", "bob"));
    }

    @Test
    void versionsAreWritten_totalFollowsOnlyTheLatest() {
        KTable<String, Long> table =
                builder.table("in", Materialized.as(Stores.persistentVersionedKeyValueStore("sums", SECOND)));
        onRecord(builder.stream("other"), (context, record) -> {
            VersionedKeyValueStore<String, Long> store = context.getStateStore("sums");
            store.put("ann", 7L, 5_010);
            store.put("ann", 1_000L, 5_005);
            store.put("cat", 1_000L, 0);
            store.delete("bob", 5_010);
        });
        start(table);
        nowMs = 5_000;
        pipe("in", "ann", 100);
        pipe("in", "bob", 20);

        pipe("other", "any", 0);

        assertThat(values("total")).endsWith(7L);
        assertThat(values("out")).containsExactly(100L, 20L, 7L, 1_000L, null);
    }

    @Test
    void updateIsSkippedAfterItsRowWasRewritten_taskGoesOn() {
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        settings.put("errors.skip.scope", "record");
        KStream<String, Long> updates = sums(Kind.CACHED).toStream();
        onRecord(updates.filter((key, value) -> key.equals("ann")), (context, record) -> {
            rows(context).put("ann", ValueAndTimestamp.make(0L, 77));
            throw new IllegalArgumentException("a bad row");
        });
        updates.to("out");
        open(builder.build());

        pipe("in", "ann", 100);
        pipe("in", "bob", 20);

        assertThat(values("out")).containsExactly(20L);
    }

    @ParameterizedTest
    @EnumSource
    void writesInTheMiddleOfUpdates_totalOfAJoinEqualsTheStores(Kind kind) {
        KTable<String, Long> sums =
                sums(kind, builder.<String, Long>stream("in").flatMapValues(value -> List.of(value, 1L)));
        KTable<String, Long> factors = builder.table("factors", Materialized.as("factors"));
        rewrite(sums.toStream().filter((key, value) -> value != null && value > 10), value -> value % 10);
        rewrite(factors.toStream(), value -> value % 3 == 0 ? null : value);
        rewrite(builder.stream("other"), value -> value % 3 == 0 ? null : value);
        start(sums.join(factors, (sum, factor) -> sum * factor));
        driver.commitByHand();
        var random = new Random(1);
        long total = 0;

        for (int transaction = 0; transaction < 40; transaction++) {
            for (int record = 0; record < 4; record++) {
                pipe(
                        List.of("in", "factors", "other").get(random.nextInt(3)),
                        "k" + random.nextInt(2),
                        random.nextInt(20));
            }
            driver.commit();
            driver.commit();

            total = values("total").stream().reduce(total, (earlier, later) -> later);
            assertThat(total)
                    .isEqualTo(stored("sums", "k0") * stored("factors", "k0")
                            + stored("sums", "k1") * stored("factors", "k1"));
        }
    }

    private long stored(String store, String key) {
        return Objects.requireNonNullElse(
                driver.<String, Long>getKeyValueStore(store).get(key), 0L);
    }

    private KTable<String, Long> sums(Kind kind) {
        return sums(kind, builder.stream("in"));
    }

    private KTable<String, Long> sums(Kind kind, KStream<String, Long> input) {
        settings.put("statestore.cache.max.bytes", kind == Kind.CACHE_SIZE_ZERO ? "0" : "1000000");
        Materialized<String, Long, KeyValueStore<Bytes, byte[]>> store = Materialized.as("sums");
        KTable<String, Long> sums = input.groupByKey()
                .reduce(
                        Long::sum,
                        switch (kind) {
                            case CACHED, LOOKED_UP_BY_A_STREAM, CACHE_SIZE_ZERO -> store;
                            case TIME_TO_LIVE -> store.withTimeToLive(Duration.ofDays(100_000));
                            case CACHING_DISABLED -> store.withCachingDisabled();
                        });
        if (kind == Kind.LOOKED_UP_BY_A_STREAM) {
            builder.<String, Long>stream("lookups")
                    .join(sums.mapValues(sum -> sum, Materialized.as("copy")), Long::sum);
        }
        return sums;
    }

    private static KeyValueStore<String, ValueAndTimestamp<Long>> rows(ProcessorContext<?, ?> context) {
        return context.getStateStore("sums");
    }

    private static void rewrite(KStream<String, Long> stream, UnaryOperator<Long> change) {
        onRecord(
                stream,
                (context, record) -> rows(context)
                        .put(record.key(), ValueAndTimestamp.make(change.apply(record.value()), record.timestamp())));
    }

    private static <K> void onRecord(
            KStream<K, Long> stream, BiConsumer<ProcessorContext<Void, Void>, Record<K, Long>> action) {
        stream.process(
                () -> new ContextualProcessor<K, Long, Void, Void>() {
                    @Override
                    public void process(Record<K, Long> record) {
                        action.accept(context(), record);
                    }
                },
                "sums");
    }

    private static void atInit(KStream<String, Long> stream, Consumer<ProcessorContext<Void, Void>> action) {
        stream.process(initializing(action), "sums");
    }

    private static ProcessorSupplier<String, Long, Void, Void> initializing(
            Consumer<ProcessorContext<Void, Void>> action) {
        return () -> new Processor<>() {
            @Override
            public void init(ProcessorContext<Void, Void> context) {
                action.accept(context);
            }

            @Override
            public void process(Record<String, Long> record) {}
        };
    }

    private void start(KTable<String, Long> table) {
        observe(table);
        open(builder.build());
    }

    private static void observe(KTable<String, Long> table) {
        table.toStream().to("out");
        table.groupBy((key, value) -> KeyValue.pair("all", value))
                .reduce(Long::sum, (sum, old) -> sum - old)
                .toStream()
                .to("total");
    }

    private void open(Topology topology) {
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.LongSerde.class);
        driver = new TopologyTestDriver(topology, settings);
    }

    private void pipe(String topic, String key, long value) {
        driver.createInputTopic(topic, new StringSerializer(), new LongSerializer())
                .pipeInput(key, value, nowMs++);
    }

    private List<Long> values(String topic) {
        return driver.createOutputTopic(topic, new StringDeserializer(), new LongDeserializer())
                .readValuesToList();
    }
}
