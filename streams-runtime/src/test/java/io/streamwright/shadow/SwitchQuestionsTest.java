package io.streamwright.shadow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Preconditions;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.change.correct.CorrectionFeed;
import io.streamwright.control.DeploymentTopic;
import io.streamwright.control.Entry;
import io.streamwright.control.SimulatedImage;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogTopics;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.state.KeyValueStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a switch asks about state, skipped records and outputs, and what a comparison of the two sides finds. */
@Tag("slow")
final class SwitchQuestionsTest extends SwitchFixture {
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void resetGivesTheOriginalARecordThatTheSavepointLacks_asksUntilThereIsANewOne(boolean newOneIsLive) {
        startOriginal(sums(this::failing), 11, BAD);
        Savepoint lacking = save();
        isFixed = true;
        original.stop(false);
        reset(original);
        original.deploy(original.blueprint());
        write();
        restore(lacking);
        startShadow(sums(this::failing));
        assertAsks("partial-state", "app was reset or rescaled, or restored to before the shadow's savepoint");

        shadow.stop(false);
        shadow.savepoints()
                .restore(
                        newOneIsLive ? saveRunning(original) : save("again"),
                        RestoreOptions.defaults().overwriting());
        startShadow(sums(this::failing));
        run(tool());
        write(1000);

        assertThat(values("out")).endsWith(1111L);
    }

    @Test
    void originalIsResetAndKeepsItsOffsets_asks() {
        startOriginal(sums(in -> in), 1);
        restore(save());
        original.stop(false);
        DisturbedReset.run(
                ApplicationReset.of(original.settingsOfTools()),
                original.settingsOfTools(),
                original.logOfTools(),
                false);
        original.deploy(original.blueprint());
        startShadow(sums(in -> in));

        assertAsks("partial-state", "app was reset");
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void originalsHistoryIsDeletedAsByKafkasResetTool_asks(boolean isDescribed, boolean isRestoredBefore) {
        startOriginal(sums(in -> in), 1);
        original.stop(false);
        if (!isDescribed) {
            original.cluster().topics().delete(DeploymentTopic.nameFor("app"));
        }
        Savepoint saved = original.savepoints().create(directory.resolve("saved"));
        if (isRestoredBefore) {
            restore(saved);
        }
        original.cluster().topics().delete(DeploymentTopic.nameFor("app"));
        original.deploy(original.blueprint());
        if (!isRestoredBefore) {
            restore(saved);
        }
        startShadow(sums(in -> in));

        assertAsks("partial-state", "app was reset");
    }

    @Test
    void originalGoesBackToTheShadowsSavepoint_needsNoQuestion() {
        startOriginal(sums(in -> in), 1);
        Savepoint saved = save();
        restore(saved);
        write(10);
        original.stop(false);
        original.savepoints().restore(saved, RestoreOptions.defaults().overwriting());
        original.deploy(original.blueprint());
        startShadow(sums(in -> in));

        run(tool());
        write(100);

        assertThat(values("out")).endsWith(111L);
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

    @ParameterizedTest
    @ValueSource(strings = {"compact", "delete"})
    void inputWithTransactionsIsCompacted_asksOnlyAboutRecordsSinceTheSavepoint(String presentPolicy) {
        inputSettings = Map.of("cleanup.policy", presentPolicy);
        startOriginal(sums(in -> in), 1);
        compactReadRecords();
        restore(save());
        startShadow(sums(in -> in));
        assertThat(tool().plan()).contains("retire app");

        compactReadRecords();

        assertAsks("partial-state", "compaction may have removed records of [in]");
    }

    @Test
    void retentionPassesTheSearchForRemovedRecords_switches() {
        startOriginal(sums(in -> in), 1, 10);
        startShadow(sums(in -> in));
        var hasPassed = new AtomicBoolean();
        topicsOfTool = topics -> Proxies.around(LogTopics.class, topics, (method, arguments, call) -> {
            if (method.equals("intactEndOffset") && !hasPassed.getAndSet(true)) {
                var searched = (TopicPartition) arguments[0];
                topics.deleteRecordsBefore(Map.of(searched, 1L));
                throw new OffsetOutOfRangeException(Map.of(searched, 0L));
            }
            return call.get();
        });

        run(tool());
        write(1000);

        assertThat(hasPassed).isTrue();
        assertThat(values("out")).endsWith(11L, 1011L);
    }

    @Test
    void savepointHasNoDescriptionsAsOfKafkaStreams_needsNoQuestion() {
        startOriginal(sums(in -> in), 1);
        original.stop(false);
        original.cluster().topics().delete(DeploymentTopic.nameFor("app"));
        restore(original.savepoints().create(directory.resolve("saved")));
        original.deploy(original.blueprint());
        startShadow(sums(in -> in));

        run(tool());
        write(10);

        assertThat(values("out")).containsExactly(1L, 11L);
    }

    private void compactReadRecords() {
        produce(100);
        produce(10);
        original.runFor(5_000);
        original.committedOffsets().keySet().stream()
                .map(original.cluster()::partition)
                .forEach(input -> input.clean(input.endOffset(), false));
    }

    @Test
    void settingsOfALongInputWithTransactionsAreHidden_asksOnlyOnceARecordIsRemoved() {
        Consumer<StreamsBuilder> code = sums(in -> in.filter((key, value) -> value > 0));
        startOriginal(code);
        original.write(IntStream.range(0, 42_000)
                .mapToObj(key -> new ProducerRecord<>("in", null, 1L, "key" + key, 0L))
                .toList());
        original.runFor(10_000);
        startShadow(code);
        topicsOfTool = topics -> Proxies.around(
                LogTopics.class,
                topics,
                (method, arguments, call) ->
                        method.equals("effectiveConfig") && arguments[0].equals("in") ? Optional.empty() : call.get());
        assertThat(tool().plan()).contains("retire app");

        compactReadRecords();

        assertAsks("partial-state", "compaction may have removed records of [in]");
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
        expireReadInput();
        startShadow(sums(in -> in));

        assertThatThrownBy(tool()::plan).hasMessageContaining("may lack records of [in]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sum", "table", "events"})
    void restoreSkipsExpiredInput_asksIfStateOrATableLacksIt(String results) {
        Consumer<StreamsBuilder> code = results.equals("table") ? SwitchQuestionsTest::copyTable : sums(in -> in);
        startOriginal(code, 1);
        Savepoint saved = save();
        write(100);
        expireReadInput();
        shadow.savepoints().restore(saved, RestoreOptions.defaults().startingAt(StartingPoint.earliest()));

        if (results.equals("events")) {
            startShadow(builder -> builder.stream("in").to("out"));
            assertThat(tool().plan()).contains("retire app");
        } else {
            startShadow(code);
            assertThatThrownBy(tool()::plan).hasMessageContaining("may lack records of [in]");
        }
    }

    @Test
    void inputOfATableWithoutAStoreExpiresWhileTheShadowIsStopped_asksBeforeACorrection() {
        startOriginal(SwitchQuestionsTest::copyTable, 1);
        startShadow(SwitchQuestionsTest::copyTable);
        shadow.stop(false);
        write(100);
        expireReadInput();
        startShadow(SwitchQuestionsTest::copyTable);

        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContaining("may lack records of [in]");
        assertThat(values("out")).containsExactly(1L, 100L);
    }

    private static void copyTable(StreamsBuilder builder) {
        builder.table("in").toStream().to("out");
    }

    private void expireReadInput() {
        original.committedOffsets()
                .forEach((input, read) -> original.cluster().partition(input).deleteBefore(read.offset()));
    }

    @Test
    void sumOfAGlobalJoinIsComputedAgain_asks() {
        startOriginal(SwitchQuestionsTest::sumBehindGlobalJoin, 1);
        startShadow(SwitchQuestionsTest::sumBehindGlobalJoin);

        assertAsks("partial-state", "global tables on [other]");
    }

    @Test
    void sumOfAGlobalJoinIsRestoredWithoutTheEndsOfTheTable_asks() {
        startOriginal(SwitchQuestionsTest::sumBehindGlobalJoin, 1);
        restore(save());
        startShadow(SwitchQuestionsTest::sumBehindGlobalJoin);

        assertAsks("partial-state", "global tables on [other]");
    }

    @Test
    void sumOfTheUpdatesOfATableIsComputedAgainBehindAGlobalJoin_asks() {
        Consumer<StreamsBuilder> code = builder -> sumsOf(builder.<String, Long>table("in")
                        .toStream()
                        .leftJoin(
                                builder.<String, Long>globalTable("other"),
                                (key, value) -> key,
                                (value, rate) -> value))
                .toStream()
                .to("out");
        startOriginal(code, 1);
        startShadow(code);

        assertAsks("partial-state", "global tables on [other]");
    }

    @Test
    void tableIsStoredBesideAGlobalTable_asks() {
        Consumer<StreamsBuilder> code = builder -> {
            builder.globalTable("other");
            builder.table("in", Materialized.as("rows")).toStream().to("out");
        };
        startOriginal(code, 1);
        startShadow(code);

        assertAsks("partial-state", "global tables on [other]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sumOfAGlobalJoinIsRestoredFromALiveSavepoint_asksOnlyIfAResetFollows(boolean isReset) {
        startOriginal(SwitchQuestionsTest::sumBehindGlobalJoin, 1);
        restore(saveRunning(original));
        if (isReset) {
            reset(shadow);
        }
        startShadow(SwitchQuestionsTest::sumBehindGlobalJoin);

        if (isReset) {
            assertAsks("partial-state", "global tables on [other]");
        } else {
            run(tool());
        }
    }

    private static void reset(SimulatedApp side) {
        DisturbedReset.run(
                ApplicationReset.of(side.settingsOfTools()).readingAllInputs(StartingPoint.earliest()),
                side.settingsOfTools(),
                side.logOfTools(),
                false);
    }

    private static void sumBehindGlobalJoin(StreamsBuilder builder) {
        sums(in -> in.leftJoin(builder.<String, Long>globalTable("other"), (key, value) -> key, (value, rate) -> value))
                .accept(builder);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shadowCouldNotRetractAKeyFromItsCopy_asksBeforeACorrectionUntilItIsReset(int rebuilds) {
        IntFunction<Consumer<StreamsBuilder>> version = SwitchQuestionsTest::countsWithOtherKeys;
        startOriginal(version.apply(0), 1);
        for (int number = 0; number <= rebuilds; number++) {
            startShadow(version.apply(number));
            shadow.runFor(30_000);
            shadow.stop(false);
        }
        startShadow(version.apply(rebuilds));

        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContainingAll("--accept partial-correction", "without writing them");

        shadow.stop(false);
        reset(shadow);
        startShadow(version.apply(rebuilds));
        run(tool().correcting(Set.of("out")));

        assertThat(original.read("out"))
                .map(row -> row.key() + "=" + row.value())
                .containsExactlyInAnyOrder("group 0=1", "group 0=null", "group " + rebuilds + "=1");
    }

    @Test
    void shadowHasJustFailedToRetractAKey_asksBeforeItsCorrectionsEnd() {
        startOriginal(countsWithOtherKeys(0), 1);
        startShadow(countsWithOtherKeys(0));
        shadow.stop(false);
        shadow.deploy(build(countsWithOtherKeys(1)));
        Supplier<Entry.Corrections> pending =
                () -> SimulatedImage.of(shadow.cluster(), "next").deployment().corrections();
        shadow.runUntil(
                "a correction has failed",
                () -> !CorrectionFeed.failedOutputs(pending.get(), shadow.committedOffsets())
                        .isEmpty());

        assertThatThrownBy(() -> tool().correcting(Set.of("out")).plan())
                .hasMessageContaining("--accept partial-correction");
        assertThat(pending.get().outputs()).containsExactly("out");
    }

    /** Each version has another group, and the later serde cannot read the first keys. Its class does not show that. */
    private static Consumer<StreamsBuilder> countsWithOtherKeys(int number) {
        String mark = number == 0 ? "" : "!";
        Serde<String> marked = Serdes.serdeFrom(
                (topic, key) -> (key + mark).getBytes(UTF_8),
                (topic, key) -> new String(key, 0, key.length - mark.length(), UTF_8));
        return builder -> builder.<String, Long>table("in", Materialized.as("rows"))
                .groupBy((key, value) -> KeyValue.pair("group " + number, value), Grouped.as("groups"))
                .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts-" + number)
                        .withKeySerde(marked))
                .toStream()
                .to("out", Produced.keySerde(Serdes.String()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreCouldNotCorrectTheOriginalsOutput_asksUnlessTheShadowHasAllRows(boolean beginsWithSavepoint) {
        Function<String, Consumer<StreamsBuilder>> version =
                key -> builder -> sumsOf(builder.<String, Long>stream("in").selectKey((any, value) -> key))
                        .toStream()
                        .mapValues(sum -> sum)
                        .to("out");
        startOriginal(version.apply("right"), 1);
        original.stop(false);
        Savepoint early = original.savepoints().create(directory.resolve("early"));
        original.deploy(build(version.apply("wrong")));
        write(10);
        original.stop(false);
        original.savepoints().restore(early, RestoreOptions.defaults().overwriting());
        original.deploy(build(version.apply("right")));
        write();
        if (beginsWithSavepoint) {
            restore(save());
        }
        startShadow(version.apply("right"));

        if (beginsWithSavepoint) {
            assertAsks("uncorrected", "output out", "restore has changed its rows");
        } else {
            run(tool().correcting(Set.of("out")));
            assertThat(original.read("out"))
                    .map(row -> row.key() + "=" + row.value())
                    .containsExactly("right=1", "wrong=10", "right=11", "wrong=null");
        }
    }

    @Test
    void tableWithoutAStoreGainsAFilter_asks() {
        startOriginal(builder -> builder.table("in").toStream().to("out"), 111);
        startShadow(builder -> builder.<String, Long>table("in")
                .filter((key, value) -> value < 100)
                .toStream()
                .to("out"));

        assertAsks("uncorrected", "output out may keep outdated rows");
    }

    @Test
    void originalWithoutStateHasAFurtherOutput_warnsThatItEnds() {
        startOriginal(builder -> List.of("out", "other").forEach(builder.stream("in")::to), 1);
        startShadow(builder -> builder.stream("in").to("out"));

        run(tool());

        assertThat(lines)
                .anyMatch(line -> line.contains("Check that the shadow writes them all: it names [dead, out]"));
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
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void tableChoosesItsTopic_asksIfANewFilterDropsARow(boolean hasSavepoint, boolean filters) {
        Function<Boolean, Consumer<StreamsBuilder>> code = isFiltered -> builder -> {
            KTable<String, Long> sums = sumsOf(builder.stream("in"));
            (isFiltered ? sums.filter((key, sum) -> sum < 100) : sums)
                    .toStream()
                    .to((key, sum, context) -> "out");
        };
        startOriginal(code.apply(false), 111);
        if (hasSavepoint) {
            restore(save());
        }
        startShadow(code.apply(filters));

        if (filters) {
            assertAsks("uncorrected", "the topics that user code chooses");
        } else {
            run(tool());
            assertThat(lines).noneMatch(line -> line.contains("WARNING"));
        }
    }

    @Test
    void tableChoosesItsTopicAndHasOtherRows_warns() {
        Function<Long, Consumer<StreamsBuilder>> code =
                factor -> builder -> sumsOf(builder.<String, Long>stream("in").mapValues(value -> factor * value))
                        .toStream()
                        .to((key, sum, context) -> "out");
        startOriginal(code.apply(1L), 111);
        startShadow(code.apply(2L));

        run(tool());

        assertThat(lines).anyMatch(line -> line.startsWith("WARNING: output out is not corrected"));
    }

    @Test
    void newOutputAndItsCopyLackTheRowsOfASavepoint_warnsBeforeTheCut() {
        startOriginal(sums(in -> in), 111);
        restore(save());
        startShadow(builder -> {
            KStream<String, Long> sums = sumsOf(builder.stream("in")).toStream();
            sums.to("out");
            sums.to("other");
        });

        assertThat(tool().plan())
                .filteredOn(line -> line.startsWith("WARNING"))
                .singleElement()
                .asString()
                .contains("output other is empty, and will lack each row until it changes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shadowDropsAnOutput_warnsAlsoIfItsFormerVersionHasLeftACopy(boolean hasCopy) {
        Consumer<StreamsBuilder> both = builder -> {
            KStream<String, Long> in = builder.stream("in");
            sumsOf(in).toStream().to("out");
            in.to("other");
        };
        startOriginal(both, 111);
        if (hasCopy) {
            startShadow(both);
            shadow.stop(false);
        }
        startShadow(sums(in -> in));

        assertThat(tool().plan()).anyMatch(line -> line.contains("does not write the original's outputs [other]"));
    }

    @Test
    void cacheOfTheShadowSkipsAnAlert_questionAdvisesNoCorrectionOfEvents() {
        Consumer<StreamsBuilder> code = builder -> sumsOf(builder.stream("in"))
                .toStream()
                .filter((key, sum) -> sum == 1)
                .to("out");
        startOriginal(code, 1);
        write(10);
        startShadow(code);

        assertAsks("uncorrected", "with unchanged code", "unless its consumers take its records for events");
    }

    @Test
    void shadowWritesAKeyToAnotherPartition_correctionWarnsOfTheRowThatStays() {
        outputPartitions = 2;
        Function<Integer, Consumer<StreamsBuilder>> code = partition -> builder -> sumsOf(builder.stream("in"))
                .toStream()
                .to("out", Produced.streamPartitioner((topic, key, sum, count) -> Optional.of(Set.of(partition))));
        startOriginal(code.apply(0), 111);
        startShadow(code.apply(1));
        ShadowSwitch correcting = tool().correcting(Set.of("out"));

        assertThat(correcting.plan()).anyMatch(line -> line.contains("1 keys have a row in another partition"));
        run(correcting);

        assertThat(lines).anyMatch(line -> line.startsWith("WARNING: 1 keys of out keep an older row"));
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

    private Map<Finding, Long> compare(Set<String> events) {
        return ShadowComparison.of(shadow.settingsOfTools())
                .only(Set.of("out"))
                .withEvents(events)
                .run(shadow.logOfTools(), time(), lines::add)
                .get(0)
                .counts();
    }
}
