package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Preconditions;
import com.google.common.collect.Lists;
import com.google.common.collect.ObjectArrays;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.change.command.CommandTime;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogProvider;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a switch from {@code app} to {@code next} asks, and what a comparison of the two finds. */
@Tag("slow")
final class SwitchQuestionsTest {
    private static final long BAD = 100;
    private static final TimerStore<String, Long> TIMERS = new TimerStore<>("timers", Serdes.String(), Serdes.Long());

    private final List<String> lines = new ArrayList<>();

    @TempDir
    private Path directory;

    private SimulatedApp original;
    private SimulatedApp shadow;
    private Map<String, String> inputSettings = Map.of();
    private boolean hasDeadLetters = true;
    private int outputPartitions = 1;
    private boolean isFixed;
    private long timestamp;

    @AfterEach
    void close() {
        shadow.close();
        original.close();
    }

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
            case "windows" -> SwitchQuestionsTest::keepWindows;
            default -> SwitchQuestionsTest::keepVersions;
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
    void unnamedSumIsRenumberedAfterTheSavepoint_asksAlsoAfterARestart() {
        startOriginal(sums(in -> in), 111);
        restore(save());
        startShadow(sums(in -> in.filter((key, value) -> true)));
        shadow.stop(false);
        startShadow(sums(in -> in.filter((key, value) -> true)));

        assertAsks("partial-state", "KSTREAM-REDUCE-STATE-STORE");
    }

    @Test
    void sumIsRenumberedInARunningShadow_asks() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in));
        shadow.stop(false);
        startShadow(sums(in -> in.filter((key, value) -> true)));

        assertAsks("partial-state");
    }

    @Test
    void renumberedSumFromTheBeginning_needsNoQuestion() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in.filter((key, value) -> true)));

        run(tool());
        write(1000);

        assertThat(values("out")).containsExactly(111L, 1111L);
        assertThat(lines).noneMatch(line -> line.contains("WARNING"));
    }

    @Test
    void deadLetterPrecedesTheSavepoint_asksBeforeAndAfterItsReplay() {
        startOriginal(sums(this::failing), 11, BAD);
        restore(save());
        startShadow(sums(this::failing));
        assertAsks("dead-letters");

        replay(original);
        replay(shadow);

        assertAsks("partial-state", "has replayed");
    }

    @Test
    void deadLetterFollowsTheSavepoint_asksUntilBothHaveReplayedIt() {
        startOriginal(sums(this::failing), 11);
        restore(save());
        startShadow(sums(this::failing));
        write(BAD);
        replay(original);
        assertAsks("dead-letters", "the shadow has skipped 1");

        replay(shadow);
        run(tool());
        write(1000);

        assertThat(values("out")).endsWith(1111L);
    }

    @Test
    void shadowSkipsARecordAndGetsALaterSavepoint_itsReplayAddsNothing() {
        startOriginal(sums(in -> in.peek((key, value) -> {})), 11, BAD);
        startShadow(sums(this::failing));
        shadow.stop(false);
        shadow.savepoints().restore(save(), RestoreOptions.defaults().overwriting());
        startShadow(sums(this::failing));

        replay(shadow);
        run(tool());
        write(1000);

        assertThat(values("out")).endsWith(1111L);
    }

    @Test
    void onlyTheNewCodeTakesARecord_asksUnlessItsResultIsCorrected() {
        startOriginal(sums(this::failing), 11, BAD);
        startShadow(sums(in -> in));
        assertAsks("dead-letters");

        run(tool().correcting(Set.of("out")));

        assertThat(values("out")).endsWith(111L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void skipWithoutADeadLetter_asksUnlessBothHaveSkippedIt(boolean byBoth) {
        hasDeadLetters = false;
        startOriginal(sums(in -> byBoth ? failing(in.repartition()) : in), 11, BAD);
        startShadow(sums(in -> failing(in.repartition())));
        shadow.stop(true);
        startShadow(sums(in -> failing(in.repartition())));

        if (byBoth) {
            run(tool());
        } else {
            assertAsks("dead-letters", "without a dead letter");
        }
    }

    @Test
    void skipWithoutADeadLetterPrecedesTheSavepoint_needsNoQuestion() {
        hasDeadLetters = false;
        startOriginal(sums(in -> failing(in.repartition())), 11, BAD);
        restore(save());
        startShadow(sums(in -> failing(in.repartition())));
        write(BAD);

        run(tool());
    }

    @Test
    void bothSkipARecordButOnlyTheShadowsStoreLacksIt_asks() {
        hasDeadLetters = false;
        startOriginal(
                builder -> {
                    KStream<String, Long> in = builder.stream("in");
                    sumsOf(in).toStream().to("out");
                    failing(in);
                },
                11,
                BAD);
        startShadow(sums(this::failing));

        assertAsks("dead-letters", "without a dead letter");
    }

    @Test
    void bothSkipARecordBeforeStoresWhoseNamesDifferInADigit_asks() {
        hasDeadLetters = false;
        Function<String, Consumer<StreamsBuilder>> failingBefore = lacking -> builder -> {
            KStream<String, Long> in = builder.stream("in");
            in.to("out");
            for (String store : List.of("sum1", "sum2")) {
                (store.equals(lacking) ? failing(in) : in).groupByKey().reduce(Long::sum, Materialized.as(store));
            }
        };
        startOriginal(failingBefore.apply("sum1"), 11, BAD);
        startShadow(failingBefore.apply("sum2"));

        assertAsks("dead-letters", "without a dead letter");
    }

    @Test
    void originalSkippedADerivedResultOfTheKeyBeforeTheSavepoint_asks() {
        startOriginal(sums(in -> failing(sumsOf(in).toStream())), BAD);
        restore(save());
        startShadow(sums(in -> sumsOf(in).toStream().peek((key, sum) -> Preconditions.checkArgument(sum == 0))));
        write(1);

        assertAsks("dead-letters", "derived results of 1 keys");
    }

    @Test
    void onlyTheOriginalSkipsAResultBeforeItsOutput_asks() {
        hasDeadLetters = false;
        startOriginal(
                builder -> failing(sumsOf(builder.stream("in")).toStream()).to("out"), BAD);
        startShadow(builder ->
                sumsOf(builder.stream("in")).toStream().peek((key, sum) -> {}).to("out"));

        assertAsks("dead-letters", "without a dead letter");
    }

    @Test
    void skipInATopicThatTheCommandIsNotGiven_asks() {
        startOriginal(sums(in -> in), 11, BAD);
        startShadow(sums(this::failing));
        Map<?, ?> settings = new HashMap<>(shadow.settingsOfTools());
        settings.remove(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG);

        assertThatThrownBy(() -> run(tool(settings))).hasMessageContaining("the shadow has skipped 1");
    }

    @Test
    void skipOfADerivedResultBeforeAStore_asks() {
        startOriginal(sums(in -> sumsOf(in).toStream()), BAD);
        startShadow(sums(in -> failing(sumsOf(in).toStream())));

        assertAsks("dead-letters", "derived results of 1 keys");
    }

    @Test
    void runningShadowIsOvertakenByRetention_asksAlsoAfterARestart() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in));
        produce(100);
        original.committedOffsets().keySet().stream()
                .map(original.cluster()::partition)
                .forEach(input -> input.deleteBefore(input.endOffset()));
        write(10);
        shadow.stop(true);
        startShadow(sums(in -> in));

        assertAsks("partial-state", "may lack records of [in]");
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void largeTable_warnsOfTheRowsThatStayDifferent(long factor, boolean warns) {
        outputPartitions = 51;
        startOriginal(sums(in -> in), 111);
        original.write(List.of(new ProducerRecord<>("in", null, timestamp, "b", 1L)));
        startShadow(sums(in -> in.mapValues(value -> factor * value)));

        run(tool().withProgress(line -> {
            lines.add(line);
            if (line.startsWith("the switch is complete")) {
                write(1);
            }
        }));

        assertThat(lines)
                .filteredOn(line -> line.startsWith("WARNING"))
                .hasSize(warns ? 1 : 0)
                .allMatch(line -> line.contains("1 keys to update"));
    }

    @Test
    void shadowIsRestoredFromItsOwnSavepoint_asks() {
        startOriginal(sums(in -> in), 100);
        original.committedOffsets()
                .forEach((input, read) -> original.cluster().partition(input).deleteBefore(read.offset()));
        startShadow(sums(in -> in));
        write(1);
        shadow.stop(false);
        shadow.savepoints()
                .restore(
                        shadow.savepoints().create(directory.resolve("own")),
                        RestoreOptions.defaults().overwriting());
        startShadow(sums(in -> in));

        assertAsks("partial-state", "may lack records of [in]");
    }

    @Test
    void savepointIsRestoredWithoutTheShadowsSettings_asks() {
        startOriginal(sums(in -> in), 100);
        Map<String, Object> plain = original.settingsOfTools();
        plain.put(StreamsConfig.APPLICATION_ID_CONFIG, shadow.id());
        Savepoints.of(plain, shadow.logOfTools()).restore(save(), RestoreOptions.defaults());
        startShadow(sums(in -> in));

        assertAsks("partial-state", "may lack records of [in]");
    }

    @Test
    void correctionOfAnOutputWithOtherProducers_warnsAndAsksIfTheSettingsNameIt() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in));
        Map<Object, Object> settings = new HashMap<>(shadow.settingsOfTools());
        settings.put(StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "output:out");

        assertThat(tool().correcting(Set.of("out")).plan()).anyMatch(line -> line.contains("other producers"));
        assertThatThrownBy(tool(settings).correcting(Set.of("out"))::plan)
                .hasMessageContaining("--accept other-producers");
    }

    @Test
    void runningShadowIsOvertakenByCompaction_asks() {
        inputSettings = Map.of("cleanup.policy", "compact");
        startOriginal(sums(in -> in));
        startShadow(sums(in -> in));
        write(1);
        original.stop(false);
        original.runFor(15_000);
        produce(100);
        produce(10);
        original.committedOffsets().keySet().stream()
                .map(original.cluster()::partition)
                .forEach(input -> input.clean(input.endOffset(), false));
        original.deploy(original.blueprint());
        original.runFor(15_000);

        assertAsks("partial-state", "may lack records of [in]");
    }

    @Test
    void processorOfTheOriginalIsRestored_needsNoQuestion() {
        startOriginal(batches(in -> in), 1);
        Savepoint saved = save();
        write(2);
        original.stop(false);
        original.savepoints().restore(saved, RestoreOptions.defaults().overwriting());
        original.deploy(original.blueprint());
        startShadow(batches(in -> in));

        run(tool());
    }

    @Test
    void processorOfTheOriginalGetsAReplayAfterTheSavepoint_asks() {
        startOriginal(batches(this::failing), 1);
        restore(save());
        startShadow(batches(in -> in));
        write(BAD, 2);
        replay(original);

        assertAsks("other-windows", "may hold other records back");
    }

    @Test
    void originalHasErasedAKey_asks() {
        startOriginal(sums(in -> in), 111);
        original.stop(false);
        try (SavepointEdit edit =
                original.savepoints().create(directory.resolve("saved")).edit(directory.resolve("edited"))) {
            edit.erase("a", new StringSerializer());
            original.savepoints()
                    .restore(edit.commit(), RestoreOptions.defaults().overwriting());
        }
        original.deploy(build(sums(in -> in)));
        startShadow(sums(in -> in));

        assertAsks("partial-state", "erasures");
    }

    @Test
    void newFilterDropsARow_asksAndTheCorrectionAnnouncesTheDeletion() {
        startOriginal(sums(in -> in), 111);
        startShadow(builder -> sumsOf(builder.stream("in"))
                .filter((key, sum) -> sum < 100)
                .toStream()
                .to("out"));
        assertAsks("uncorrected", "1 keys to delete");

        assertThat(tool().correcting(Set.of("out")).plan()).anyMatch(line -> line.contains("1 keys to delete"));
        run(tool().correcting(Set.of("out")));

        assertThat(lines).contains("deleting 1 keys of out, which the shadow lacks");
        assertThat(values("out")).containsExactly(111L, null);
    }

    @Test
    void bothAddAFilterAfterTheSavepoint_asks() {
        Consumer<StreamsBuilder> filtered = builder -> sumsOf(builder.stream("in"))
                .filter((key, sum) -> sum < 100)
                .toStream()
                .to("out");
        startOriginal(sums(in -> in), 111);
        restore(save());
        original.stop(false);
        original.deploy(build(filtered));
        startShadow(filtered);

        assertAsks("uncorrected", "without writing them");
    }

    @Test
    void processorThatHoldsARecordIsRemoved_asks() {
        startOriginal(pairs(in -> in), 1);
        startShadow(builder -> builder.stream("in").to("out"));

        assertAsks("other-windows", "may hold other records back");
    }

    @Test
    void inputExpiresWhileTheShadowIsStopped_asks() {
        startOriginal(sums(in -> in), 1);
        startShadow(sums(in -> in));
        shadow.stop(false);
        write(100);
        original.committedOffsets()
                .forEach((input, read) -> original.cluster().partition(input).deleteBefore(read.offset()));
        startShadow(sums(in -> in));

        assertThatThrownBy(tool()::plan).hasMessageContaining("may lack records of [in]");
    }

    @Test
    void sumOfAGlobalJoinIsComputedAgain_asks() {
        Consumer<StreamsBuilder> code = builder -> sums(in -> in.leftJoin(
                        builder.<String, Long>globalTable("other"), (key, value) -> key, (value, rate) -> value))
                .accept(builder);
        startOriginal(code, 1);
        startShadow(code);

        assertAsks("partial-state", "global tables on [other]");
    }

    @Test
    void filterOfTheStreamDropsAKey_asks() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in.filter((key, value) -> false)));

        assertAsks("uncorrected", "1 keys to delete");
    }

    @Test
    void answerCoversAnOutputThatNoQuestionHasNamed_warnsOfIt() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in.filter((key, value) -> false)));

        run(tool().accepting(Set.of("uncorrected")));

        assertThat(lines).anyMatch(line -> line.startsWith("WARNING: accepted: output out may keep outdated rows"));
    }

    @Test
    void onlyUserCodeGivesOtherRows_warns() {
        startOriginal(sums(in -> in), 111);
        startShadow(sums(in -> in.mapValues(value -> 2 * value)));

        run(tool());

        assertThat(lines).anyMatch(line -> line.startsWith("WARNING: output out is not corrected"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newOutputAfterASavepoint_correctionAsksOnlyIfItsCopyLacksRows(boolean isFilled) {
        startOriginal(sums(in -> in), 111);
        restore(save());
        startShadow(builder -> {
            KTable<String, Long> sums = sumsOf(builder.stream("in"));
            sums.toStream().to("out");
            (isFilled ? sums.filter((key, sum) -> true, Materialized.as("all")) : sums)
                    .toStream()
                    .to("other");
        });
        ShadowSwitch correcting = tool().correcting(Set.of("other"));

        if (isFilled) {
            run(correcting);
            assertThat(values("other")).containsExactly(111L);
        } else {
            assertThatThrownBy(correcting::plan).hasMessageContaining("--accept partial-correction");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 40})
    void finalWindowsExceedTheOffsetMetadata_eachIsEmittedOnceWithoutAQuestion(int count) {
        Consumer<StreamsBuilder> code = builder -> {
            KGroupedStream<String, Long> grouped =
                    builder.<String, Long>stream("in").repartition().groupByKey();
            IntStream.range(10, 10 + count)
                    .forEach(sizeMs -> grouped.windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(sizeMs)))
                            .reduce(Long::sum)
                            .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                            .toStream((window, sum) -> window.key())
                            .to("out"));
        };
        startOriginal(code, 1, 2);
        original.stop(true);
        original.deploy(build(code));
        startShadow(code);

        run(tool());
        write(3);

        assertThat(values("out")).hasSize(2 * count).filteredOn(sum -> sum == 1).hasSize(count);
    }

    @ParameterizedTest
    @CsvSource({"1, AGREES", "2, DIFFERS"})
    void tableKeepsChanging_comparisonDecides(long factor, Finding expected) {
        startOriginal(sums(KStream::repartition), 1_000_000);
        startShadow(sums(in -> in.repartition().mapValues(value -> factor * value)));
        LongStream.range(0, 600).forEach(step -> original.at(original.elapsedMs() + 30 * step, () -> produce(1)));

        assertThat(compare(Set.of())).isEqualTo(Map.of(expected, 1L));
    }

    @Test
    void eventsAreComparedByKey_comparisonSuggestsTheOption() {
        startOriginal(
                builder -> builder.stream("in")
                        .flatMapValues(any -> List.of(1L, 2L))
                        .to("out"),
                1);
        startShadow(builder ->
                builder.stream("in").flatMapValues(any -> List.of(2L, 1L)).to("out"));

        compare(Set.of());

        assertThat(lines).anyMatch(line -> line.endsWith("use --events out"));
    }

    @Test
    void originalRepeatsEventsAfterARestore_comparisonMissesNone() {
        Consumer<StreamsBuilder> code = builder -> builder.stream("in").to("out");
        startOriginal(code, 1);
        Savepoint saved = save();
        write(2, 2);
        original.stop(false);
        original.savepoints().restore(saved, RestoreOptions.defaults().overwriting());
        original.deploy(build(code));
        startShadow(code);

        assertThat(compare(Set.of("out"))).isEqualTo(Map.of(Finding.AGREES, 3L));
    }

    private void startOriginal(Consumer<StreamsBuilder> code, long... values) {
        var settings = new Properties();
        settings.put("consumer.auto.offset.reset", "earliest");
        if (hasDeadLetters) {
            settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, "dead");
        }
        settings.put(
                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueProcessingExceptionHandler.class);
        settings.put(
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, 100);
        original = new SimulatedApp(build(code), settings, directory, 1);
        shadow = original.addApplication("next", build(code), Map.of(StreamsConfig.SHADOW_OF_CONFIG, "app"));
        original.cluster().topics().create(new TopicSpec("in", 2, inputSettings));
        original.createTopic("out", outputPartitions);
        List.of("other", "dead").forEach(topic -> original.createTopic(topic, 1));
        original.deploy(build(code));
        write(values);
    }

    private void startShadow(Consumer<StreamsBuilder> code) {
        shadow.deploy(build(code));
        shadow.runFor(3_000);
    }

    private Savepoint save() {
        original.stop(false);
        Savepoint saved = original.savepoints().create(directory.resolve("saved"));
        original.deploy(original.blueprint());
        return saved;
    }

    private void restore(Savepoint saved) {
        shadow.savepoints().restore(saved, RestoreOptions.defaults());
    }

    private void write(long... values) {
        LongStream.of(values).forEach(this::produce);
        original.runFor(3_000);
    }

    private void writeAt(int second, long value) {
        timestamp = 1_000L * (second - 1);
        write(value);
    }

    private void produce(long value) {
        timestamp += 1_000;
        original.write(List.of(new ProducerRecord<>("in", null, timestamp, "a", value)));
    }

    private void replay(SimulatedApp side) {
        isFixed = true;
        side.deadLetters().replay(any -> true);
        side.awaitReplays();
    }

    private List<Long> values(String topic) {
        return Lists.transform(original.read(topic), TestRecord::value);
    }

    private void assertAsks(String answer, String... details) {
        assertThatThrownBy(() -> run(tool()))
                .hasMessageContainingAll(ObjectArrays.concat("--accept " + answer, details));
    }

    private ShadowSwitch tool() {
        return tool(shadow.settingsOfTools());
    }

    private ShadowSwitch tool(Map<?, ?> settings) {
        LogProvider ofRunning = Proxies.mapping(
                LogProvider.class,
                shadow.logOfTools(SimulatedInstance::withFrequentLookups),
                "open",
                (LogClient log) -> Proxies.around(LogClient.class, log, (method, arguments, call) -> {
                    if (method.equals("join")) {
                        throw new GroupMaxSizeReachedException("the group has members");
                    }
                    return call.get();
                }));
        return ShadowSwitch.of(settings, ofRunning).withProgress(lines::add);
    }

    private void run(ShadowSwitch tool) {
        assertThat(tool.run(Duration.ofMinutes(1), time())).isTrue();
    }

    private Map<Finding, Long> compare(Set<String> events) {
        return ShadowComparison.of(shadow.settingsOfTools())
                .only(Set.of("out"))
                .withEvents(events)
                .run(shadow.logOfTools(), time(), lines::add)
                .get(0)
                .counts();
    }

    private CommandTime time() {
        return new CommandTime(shadow.cluster().timeline(), shadow::runFor);
    }

    private KStream<String, Long> failing(KStream<String, Long> in) {
        return in.peek((key, value) -> Preconditions.checkArgument(isFixed || value != BAD));
    }

    private static Consumer<StreamsBuilder> sums(UnaryOperator<KStream<String, Long>> before) {
        return builder -> sumsOf(before.apply(builder.stream("in"))).toStream().to("out");
    }

    private static Consumer<StreamsBuilder> batches(UnaryOperator<KStream<String, Long>> before) {
        return builder -> before.apply(builder.addStateStore(TIMERS.builder()).stream("in"))
                .process(Batches::new, TIMERS.name())
                .to("out");
    }

    private static Consumer<StreamsBuilder> pairs(UnaryOperator<KStream<String, Long>> before) {
        return builder -> before.apply(builder.addStateStore(heldStore()).stream("in"))
                .process(Pairs::new, "held")
                .to("out");
    }

    private static StoreBuilder<KeyValueStore<String, Long>> heldStore() {
        return Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("held"), Serdes.String(), Serdes.Long());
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

    private static KTable<String, Long> sumsOf(KStream<String, Long> in) {
        return in.groupByKey().reduce(Long::sum);
    }

    private static Topology build(Consumer<StreamsBuilder> code) {
        var builder = new StreamsBuilder();
        code.accept(builder);
        return builder.build();
    }

    /** Emits the sum of every two records of a key. */
    private static final class Pairs extends ContextualProcessor<String, Long, String, Long> {
        @Override
        public void process(Record<String, Long> record) {
            KeyValueStore<String, Long> held = context().getStateStore("held");
            Long first = held.delete(record.key());
            if (first == null) {
                held.put(record.key(), record.value());
            } else {
                context().forward(record.withValue(first + record.value()));
            }
        }
    }

    private static final class Batches extends ContextualProcessor<String, Long, String, Long> {
        private Timers<String, Long> timers;

        @Override
        public void init(ProcessorContext<String, Long> context) {
            super.init(context);
            timers = context.timers(
                    TIMERS, timer -> context.forward(new Record<>(timer.key(), timer.payload(), timer.dueMs())));
        }

        @Override
        public void process(Record<String, Long> record) {
            long sum = timers.get(record.key(), "batch").map(Timer::payload).orElse(0L) + record.value();
            timers.setInEventTime(record.key(), "batch", record.timestamp() + 10, sum);
        }
    }
}
