package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.change.shadow.HeldRecords;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.task.input.CommittedTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a switch asks about the results that the two sides have yet to emit. */
@Tag("slow")
final class SwitchOfHeldRecordsTest extends SwitchFixture {
    @ParameterizedTest
    @CsvSource({"source, false", "repartition, true", "merge, true", "cache, true"})
    void processorWithTimers_asksUnlessItsOrderIsFixed(String before, boolean asks) {
        Consumer<StreamsBuilder> code = builder -> {
            KStream<String, Long> in = builder.addStateStore(TIMERS.builder()).stream("in");
            KStream<String, Long> records = switch (before) {
                case "repartition" -> in.repartition();
                case "merge" -> in.merge(builder.stream("other"));
                case "cache" -> in.groupByKey().count().toStream();
                default -> in;
            };
            records.process(Batches::new, TIMERS.name()).to("out");
        };
        startOriginal(code, 1);
        startShadow(code);

        if (asks) {
            assertAsks("wall-clock");
        } else {
            run(tool());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reset", "late processor", "other filter", "former filter", "replay"})
    void processorHasHadOtherRecords_asksUntilTheShadowHasANewSavepoint(String cause) {
        UnaryOperator<KStream<String, Long>> withoutOne = in -> in.filter((key, value) -> value != 1);
        Consumer<StreamsBuilder> code = pairs(in -> in);
        switch (cause) {
            case "reset" -> {
                startOriginal(code, 1);
                original.stop(false);
                DisturbedReset.run(
                        ApplicationReset.of(original.settingsOfTools()).readingAllInputs(StartingPoint.latest()),
                        original.settingsOfTools(),
                        original.logOfTools(),
                        false);
                original.deploy(original.blueprint());
            }
            case "late processor" -> {
                startOriginal(builder -> builder.stream("in").to("out"), 1);
                original.stop(false);
                original.deploy(build(code));
            }
            default -> startOriginal(pairs(this::failing));
        }
        startShadow(cause.endsWith("filter") ? pairs(withoutOne) : pairs(this::failing));
        if (cause.endsWith("filter")) {
            write(1);
        } else if (cause.equals("replay")) {
            write(BAD);
            replay(original);
            write(1, 2);
            replay(shadow);
        }
        if (cause.equals("former filter")) {
            shadow.stop(false);
            startShadow(pairs(this::failing));
        }
        assertAsks("other-windows", "the tasks that read [in] may hold other records back");

        shadow.stop(false);
        shadow.savepoints().restore(save(), RestoreOptions.defaults().overwriting());
        startShadow(code);
        run(tool());
    }

    @Test
    void processorHoldsTheSameRecord_shadowEmitsItOnce() {
        startOriginal(pairs(in -> in), 1, 2, 4);
        startShadow(pairs(in -> in.filter((key, value) -> true)));

        run(tool());
        write(8);

        assertThat(values("out")).containsExactly(3L, 12L);
    }

    @ParameterizedTest
    @CsvSource({"1500, false", "5000, true", "500, true"})
    void delayOfTheShadow_asksIfItHoldsOtherRecords(long delayMs, boolean asks) {
        Function<Long, Consumer<StreamsBuilder>> delaying = millis -> builder -> builder.stream("in")
                .repartition()
                .delay(Delayed.inEventTime(Duration.ofMillis(millis)))
                .to("out");
        startOriginal(delaying.apply(1_500L), 1, 2, 3, 4);
        startShadow(delaying.apply(delayMs));

        if (asks) {
            assertAsks("other-windows", "may hold other records back");
        } else {
            run(tool());
            write(5, 6);
            assertThat(values("out")).containsExactly(1L, 2L, 3L, 4L);
        }
    }

    @Test
    void originalHasGainedALeftJoinWithinItsWindow_asks() {
        Consumer<StreamsBuilder> joining = builder -> builder.<String, Long>stream("in")
                .repartition(Repartitioned.numberOfPartitions(1))
                .leftJoin(
                        builder.<String, Long>stream("other"),
                        (value, other) -> value,
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofHours(1)))
                .to("out");
        startOriginal(builder -> builder.stream("in").to("out"), 1);
        original.stop(false);
        original.deploy(build(joining));
        write(2);
        startShadow(joining);

        assertAsks("other-windows", "may hold other records back");
    }

    @ParameterizedTest
    @CsvSource({"merge, join", "join, merge", "join beside the output, join", "join, two joins", "merge, routed join"})
    void onlyOneSideHasAnInnerJoinBeforeAnOutput_asksBeforeTheCut(String ofOriginal, String ofShadow) {
        startOriginal(combining(ofOriginal), 1);
        original.write(List.of(new ProducerRecord<>("other", null, timestamp, "a", 10L)));
        write(2);
        startShadow(combining(ofShadow));

        assertThatThrownBy(() -> tool().plan())
                .hasMessageContainingAll("--accept other-windows", "stream joins before the outputs [out]");
    }

    @ParameterizedTest
    @CsvSource({"join, renumbered join, 11", "merge, join beside the output, 10"})
    void outputHasTheSameInnerJoinsOnBothSides_needsNoQuestion(String ofOriginal, String ofShadow, long last) {
        startOriginal(combining(ofOriginal), 1);
        startShadow(combining(ofShadow));

        run(tool());
        original.write(List.of(new ProducerRecord<>("other", null, timestamp, "a", 10L)));
        original.runFor(3_000);

        assertThat(values("out")).endsWith(last).doesNotHaveDuplicates();
    }

    private static Consumer<StreamsBuilder> combining(String how) {
        return builder -> {
            KStream<String, Long> in = builder.stream("in");
            KStream<String, Long> other = builder.stream("other");
            UnaryOperator<KStream<String, Long>> join = left -> left.repartition(Repartitioned.numberOfPartitions(1))
                    .join(other, Long::sum, JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofHours(1)));
            KStream<String, Long> results = switch (how) {
                case "merge" -> in.merge(other);
                case "join", "routed join" -> join.apply(in);
                case "renumbered join" -> join.apply(in.filter((key, value) -> true));
                case "two joins" -> join.apply(join.apply(in));
                default -> {
                    join.apply(in).to("joined");
                    yield in.merge(other);
                }
            };
            if (how.startsWith("routed")) {
                results.to((key, value, context) -> "out");
            } else {
                results.to("out");
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void finalSessions_askIfTheShadowHasMergedThemOtherwise(boolean suppresses, boolean isOutOfOrder) {
        Consumer<StreamsBuilder> code = builder -> writeFinal(
                builder.<String, Long>stream("in")
                        .repartition()
                        .groupByKey()
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofSeconds(10)))
                        .emitStrategy(suppresses ? EmitStrategy.onWindowUpdate() : EmitStrategy.onWindowClose())
                        .reduce(Long::sum),
                suppresses);
        startOriginal(code, 1_000);
        writeAt(101, 1);
        writeAt(114, 10);
        writeAt(isOutOfOrder ? 107 : 115, 100);
        startShadow(code);

        if (isOutOfOrder) {
            assertAsks("other-windows", "may hold other records back");
        } else {
            run(tool());
            writeAt(300, 0);
            assertThat(values("out")).containsExactly(1_000L, 1L, 110L);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void originalHasEmittedAWindowBeforeItsGraceWasRaised_asks(boolean suppresses) {
        Function<Integer, Consumer<StreamsBuilder>> withGrace = seconds -> builder -> writeFinal(
                builder.<String, Long>stream("in")
                        .groupByKey()
                        .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(10), Duration.ofSeconds(seconds)))
                        .emitStrategy(suppresses ? EmitStrategy.onWindowUpdate() : EmitStrategy.onWindowClose())
                        .reduce(Long::sum),
                suppresses);
        startOriginal(withGrace.apply(0), 1);
        writeAt(12, 10);
        original.stop(false);
        original.deploy(build(withGrace.apply(60)));
        startShadow(withGrace.apply(60));

        assertAsks("other-windows");
    }

    @Test
    void fixMovesTheKeysOfFinalWindowsToOneTask_needsNoQuestion() {
        Function<Boolean, Consumer<StreamsBuilder>> code = hasBug -> builder -> writeFinal(
                builder.<String, Long>stream("in")
                        .groupBy((key, value) -> hasBug ? "key " + value : key)
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                        .reduce(Long::sum),
                true);
        startOriginal(code.apply(true), LongStream.range(0, 10).toArray());
        startShadow(code.apply(false));

        run(tool());
        writeAt(100, 0);

        assertThat(values("out")).containsExactly(45L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void outputMovesAcrossAnOperatorThatHoldsRecords_asks(boolean isDelay) {
        Function<Boolean, Consumer<StreamsBuilder>> code = isBehind -> builder -> {
            KStream<String, Long> in = builder.stream("in");
            if (!isDelay) {
                builder.addStateStore(heldStore());
            }
            KStream<String, Long> held =
                    isDelay ? in.delay(Delayed.inEventTime(Duration.ofSeconds(10))) : in.process(Pairs::new, "held");
            held.to("other");
            (isBehind ? held : in).to("out");
        };
        startOriginal(code.apply(false), 1);
        startShadow(code.apply(true));

        assertAsks("other-windows", "outputs");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void distinct_asksIfTheSidesHaveForwardedOtherRecords(boolean isAddedLater) {
        Consumer<StreamsBuilder> code =
                builder -> builder.stream("in").distinct(Duration.ofMinutes(1)).to("out");
        startOriginal(isAddedLater ? builder -> builder.stream("in").to("out") : code, 1);
        original.stop(false);
        original.deploy(build(code));
        writeAt(50, 2);
        startShadow(code);

        if (isAddedLater) {
            assertAsks("other-windows", "distinct");
        } else {
            run(tool());
            writeAt(55, 3);
            writeAt(70, 4);
            assertThat(values("out")).containsExactly(1L, 4L);
        }
    }

    @Test
    void timeToLiveIsShortened_asks() {
        Function<Integer, Consumer<StreamsBuilder>> expiries = seconds -> builder -> builder.<String, Long>stream("in")
                .groupByKey()
                .reduce(
                        Long::sum,
                        Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("sums")
                                .withTimeToLive(Duration.ofSeconds(seconds)))
                .toStream()
                .filter((key, sum) -> sum == null)
                .to("out");
        startOriginal(expiries.apply(100), 1);
        startShadow(expiries.apply(10));

        assertAsks("other-windows", "a time to live");
    }

    @ParameterizedTest
    @ValueSource(strings = {"timers", "windows", "versions"})
    void storesOfTheSidesDifferInTheirBookkeeping_needsNoQuestion(String rows) {
        Consumer<StreamsBuilder> code = switch (rows) {
            case "timers" -> batches(in -> in);
            case "windows" -> SwitchOfHeldRecordsTest::keepWindows;
            default -> SwitchOfHeldRecordsTest::keepVersions;
        };
        startOriginal(code, LongStream.range(0, 1_500).toArray());
        restore(save());
        startShadow(code);
        write(1);

        run(tool());
    }

    @Test
    void processorHasTooManyRowsToCompare_asks() {
        Consumer<StreamsBuilder> code =
                builder -> builder.addStateStore(heldStore().withLoggingDisabled()).<String, Long>stream("in")
                        .process(
                                () -> new ContextualProcessor<String, Long, String, Long>() {
                                    @Override
                                    public void process(Record<String, Long> record) {
                                        KeyValueStore<String, Long> rows =
                                                context().getStateStore("held");
                                        LongStream.range(0, record.value()).forEach(row -> rows.put("row " + row, row));
                                    }
                                },
                                "held");
        startOriginal(code, 100_001);
        startShadow(code);

        assertAsks("other-windows", "too large");
    }

    @Test
    void originalReportsNoChecksumLikeAnEarlierRelease_asks() {
        startOriginal(pairs(in -> in), 1);
        startShadow(builder -> builder.stream("in").to("out"));
        UnaryOperator<Map<TopicPartition, OffsetAndMetadata>> withoutChecksums =
                offsets -> new HashMap<>(Maps.transformValues(offsets, offset -> {
                    CommittedTime time = CommittedTime.decode(offset.metadata());
                    return time.saved().remove(HeldRecords.CHECKSUM) == null
                            ? offset
                            : new OffsetAndMetadata(offset.offset(), time.encode());
                }));
        topicsOfTool = topics -> Proxies.mapping(
                LogAdmin.class,
                Proxies.mapping(LogAdmin.class, topics, "committedOffsets", withoutChecksums),
                "lastCommittedOffsets",
                withoutChecksums);

        assertAsks("other-windows", "report no checksum");
    }

    private static void keepWindows(StreamsBuilder builder) {
        Duration size = Duration.ofSeconds(5);
        builder
                .addStateStore(Stores.windowStoreBuilder(
                        Stores.persistentWindowStore("seen", size, size, false), Serdes.String(), Serdes.Long()))
                .<String, Long>stream("in")
                .process(
                        () -> new ContextualProcessor<String, Long, String, Long>() {
                            @Override
                            public void process(Record<String, Long> record) {
                                WindowStore<String, Long> seen = context().getStateStore("seen");
                                seen.put(record.key(), record.value(), record.timestamp());
                            }
                        },
                        "seen");
    }

    private static void keepVersions(StreamsBuilder builder) {
        builder
                .addStateStore(Stores.versionedKeyValueStoreBuilder(
                        Stores.persistentVersionedKeyValueStore("seen", Duration.ofSeconds(5)),
                        Serdes.String(),
                        Serdes.Long()))
                .<String, Long>stream("in")
                .process(
                        () -> new ContextualProcessor<String, Long, String, Long>() {
                            @Override
                            public void process(Record<String, Long> record) {
                                VersionedKeyValueStore<String, Long> seen =
                                        context().getStateStore("seen");
                                seen.put("key " + record.value() % 3, record.value(), record.timestamp());
                            }
                        },
                        "seen");
    }

    private static void writeFinal(KTable<Windowed<String>, Long> windows, boolean suppresses) {
        (suppresses ? windows.suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())) : windows)
                .toStream((window, sum) -> window.key())
                .to("out");
    }
}
