package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.mend.SimulatedMend;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a switch asks whether the shadow's state is whole. */
@Tag("slow")
final class SwitchQuestionsTest extends SwitchFixture {
    @Test
    void unnamedSumIsRenumberedAfterTheSavepoint_asksAlsoAfterARestart() {
        startOriginal(sums(in -> in), 111);
        restore(save());
        acceptRenumberedSum();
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
        acceptRenumberedSum();
        startShadow(sums(in -> in.filter((key, value) -> true)));

        assertAsks("partial-state");
    }

    private void acceptRenumberedSum() {
        shadow.changeSetting("deployment.accepted.changes", "state:KSTREAM-REDUCE-STATE-STORE-0000000002");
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
        SimulatedMend.run(original, "out"); // as the start after a reset asks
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
    void originalWasResetAndNotMended_asksAboutItsOutput() {
        startOriginal(sums(in -> in), 1);
        original.stop(false);
        reset(original);
        original.deploy(original.blueprint());
        write();
        restore(save());
        startShadow(sums(in -> in));

        assertAsks("uncorrected", "output out may keep outdated rows");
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
        topicsOfTool = topics -> Proxies.around(LogAdmin.class, topics, (method, arguments, call) -> {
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
                LogAdmin.class,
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
    void originalHasErasedAKey_asks() {
        startOriginal(sums(in -> in), 111);
        eraseInOriginal();
        startShadow(sums(in -> in));

        assertAsks("partial-state", "erasures");
    }

    @Test
    void partialResetOfTheShadowUndoesAnErasure_asks() {
        Consumer<StreamsBuilder> code = pairs(in -> in);
        startOriginal(code, 111);
        eraseInOriginal();
        restore(save("later"));
        startShadow(code);
        shadow.stop(false);

        DisturbedReset.run(
                ApplicationReset.of(shadow.settingsOfTools())
                        .readingAllInputs(StartingPoint.earliest())
                        .deletingOnly(Set.of("next-held-changelog")),
                shadow.settingsOfTools(),
                shadow.logOfTools(),
                false);
        startShadow(code);

        assertAsks("partial-state", "erasures");
    }

    private void eraseInOriginal() {
        original.stop(false);
        try (SavepointEdit edit =
                original.savepoints().create(directory.resolve("saved")).edit(directory.resolve("edited"))) {
            edit.erase("a", new StringSerializer());
            original.savepoints()
                    .restore(edit.commit(), RestoreOptions.defaults().overwriting());
        }
        original.deploy(original.blueprint());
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

    private static void sumBehindGlobalJoin(StreamsBuilder builder) {
        sums(in -> in.leftJoin(builder.<String, Long>globalTable("other"), (key, value) -> key, (value, rate) -> value))
                .accept(builder);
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
}
