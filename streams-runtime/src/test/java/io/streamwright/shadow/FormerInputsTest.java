package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Preconditions;
import io.streamwright.StreamsBuilder;
import io.streamwright.change.input.FormerInputs;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.migration.EarlierState;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SimulatedSavepoint;
import io.streamwright.state.Stores;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks switches of an original whose store has rows that its present inputs lack. */
@Tag("slow")
final class FormerInputsTest extends SwitchFixture {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void originalIsRestoredOnANewInput_asksUntilTheShadowHasASavepoint(boolean isOfEarlierRelease) {
        startOriginal(namedSums("in"), 100);
        Savepoint saved = save();
        replaceInput();
        original.savepoints()
                .restore(
                        isOfEarlierRelease ? SimulatedSavepoint.ofEarlierRelease(saved) : saved,
                        RestoreOptions.defaults().overwriting().startingAt(StartingPoint.earliest()));
        restartOriginal("in");
        restartOriginal("in");
        startShadow(namedSums("in"));
        assertAsks("partial-state", "stores have from [in]");

        shadow.stop(false);
        shadow.savepoints()
                .restore(saveRunning(original), RestoreOptions.defaults().overwriting());
        startShadow(namedSums("in"));
        run(tool());
        write(5);

        assertThat(values("out")).containsExactly(100L, 105L);
    }

    @Test
    void inputIsCreatedAgain_asks() {
        assertAsksAfterReplacing(namedSums("in"));
    }

    @Test
    void inputOfACustomStoreIsCreatedAgain_asks() {
        assertAsksAfterReplacing(pairsInACustomStore());
    }

    @Test
    void inputWasReplacedBeforeTheFirstRecordAsUnderKafkaStreams_correctionAsks() {
        startOriginal(namedSums("in"), 100);
        replaceInput();
        original.cluster().topics().delete(DeploymentTopic.nameFor("app"));
        restartOriginal("in");
        restartOriginal("in");
        write(5);
        startShadow(namedSums("in"));

        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContainingAll(
                        "--accept partial-state", "stores [sums]: their past inputs are not on record");
        run(tool());
        assertThat(lines).anyMatch(line -> line.contains("output out may differ"));
    }

    @Test
    void savepointPrecedesTheFirstRecordAsOneOfKafkaStreams_correctionAsksUntilThereIsANewOne() {
        startOriginal(namedSums("in"), 100);
        original.stop(false);
        original.cluster().topics().delete(DeploymentTopic.nameFor("app"));
        restore(original.savepoints().create(directory.resolve("saved")));
        restartOriginal("in");
        startShadow(namedSums("in"));
        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContainingAll(
                        "--accept partial-state", "stores [sums]: their past inputs are not on record");

        shadow.stop(false);
        shadow.savepoints()
                .restore(saveRunning(original), RestoreOptions.defaults().overwriting());
        startShadow(namedSums("in"));
        run(tool().correcting(Set.of("out")));
        write(5);

        assertThat(values("out")).containsExactly(100L, 105L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storeOfKafkaStreamsFeedsAStream_asks(boolean isCustom) {
        Consumer<StreamsBuilder> code = isCustom
                ? pairsInACustomStore()
                : builder -> {
                    KStream<String, Long> in = builder.stream("in");
                    in.join(sumsOf(in), (value, sum) -> sum).to("out");
                };
        adoptAfterReplacingInput(code);

        assertAsks("partial-state", "their past inputs are not on record");
    }

    @Test
    void streamDoesNotDependOnTheStoreOfKafkaStreams_needsNoQuestion() {
        adoptAfterReplacingInput(
                namedSums("in").andThen(builder -> builder.stream("other").to("joined")));

        run(tool());

        assertThat(lines).anyMatch(line -> line.contains("output out may differ"));
    }

    @Test
    void correctionOfAStoreOfKafkaStreamsIsAddedToAnInterruptedSwitch_asks() {
        adoptAfterReplacingInput(namedSums("in"));
        assertThatThrownBy(
                        () -> run(tool().withProgress(line -> Preconditions.checkState(!line.endsWith("is retired")))))
                .hasMessageContaining("unfinished");

        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContaining("their past inputs are not on record");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void storeIsOfAnEarlierRelease_correctionAsks(boolean hasChangelog) {
        Consumer<StreamsBuilder> code = hasChangelog
                ? namedSums("in")
                : builder -> builder.<String, Long>stream("in")
                        .groupByKey()
                        .reduce(
                                Long::sum,
                                Materialized.<String, Long>as(Stores.persistentKeyValueStore("sums"))
                                        .withLoggingDisabled())
                        .toStream()
                        .to("out");
        startOriginal(code, 100);
        Savepoint saved = save();
        original.stop(false);
        original.savepoints()
                .restore(
                        SimulatedSavepoint.ofEarlierRelease(saved),
                        RestoreOptions.defaults().overwriting());
        original.deploy(build(code));
        original.runFor(3_000);
        startShadow(code);

        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContaining("their past inputs are not on record");
    }

    @Test
    void originalStillHasTheRecordOfAnEarlierRelease_itsStoresCount() {
        startOriginal(namedSums("in"), 100);
        Map<String, StateDescription> stores = new DeploymentTopic(
                        original.cluster().connect("reader"), "app")
                .read()
                .deployment()
                .descriptions();
        assertThat(FormerInputs.adoptedBeyond(stores, stores)).isEmpty();

        assertThat(FormerInputs.adoptedBeyond(
                        stores,
                        EarlierState.of(RecordedState.EMPTY.withDescriptions(stores))
                                .descriptions()))
                .containsExactly("sums");
    }

    @Test
    void onlyTheShadowJoinsAStreamWithTheStoreOfKafkaStreams_asks() {
        adoptAfterReplacingInput(builder -> {
            KStream<String, Long> in = builder.stream("in");
            in.groupByKey().reduce(Long::sum, Materialized.as("sums"));
            in.to("out");
        });
        shadow.stop(false);
        startShadow(builder -> {
            KStream<String, Long> in = builder.stream("in");
            in.join(in.groupByKey().reduce(Long::sum, Materialized.as("sums")), (value, sum) -> sum)
                    .to("out");
        });

        assertAsks("partial-state", "their past inputs are not on record");
    }

    @Test
    void filterHidesTheDifferenceInAStoreOfKafkaStreams_warns() {
        adoptAfterReplacingInput(builder -> sumsOf(builder.stream("in"))
                .toStream()
                .filter((key, sum) -> sum > 200)
                .to("out"));

        run(tool());

        assertThat(lines).anyMatch(line -> line.matches("WARNING: the past inputs of .* are not on record.*"));
    }

    @Test
    void storeOfKafkaStreamsFeedsAnOutputThatIsReadAgain_correctionAsks() {
        adoptAfterReplacingInput(
                namedSums("in").andThen(builder -> builder.stream("out").foreach((key, sum) -> {})));

        assertThatThrownBy(() -> run(tool().correcting(Set.of("out"))))
                .hasMessageContaining("their past inputs are not on record");
    }

    private void adoptAfterReplacingInput(Consumer<StreamsBuilder> code) {
        startOriginal(code, 100);
        replaceInput();
        original.cluster().topics().delete(DeploymentTopic.nameFor("app"));
        original.deploy(build(code));
        write(5);
        startShadow(code);
    }

    @Test
    void storeNoLongerReadsATopic_asksAlsoIfTheShadowsSavepointIsOlder() {
        startOriginal(namedSums("in"));
        original.createTopic("second", 2);
        restartOriginal("in", "second");
        restore(save());
        original.write(List.of(new ProducerRecord<>("second", null, 1L, "a", 100L)));
        write();
        restartOriginal("in");
        startShadow(namedSums("in"));

        assertAsks("partial-state", "stores have from [second]");
    }

    @Test
    void storeLosesATopicAgainAfterTheSavepoint_asks() {
        startOriginal(namedSums("in"));
        original.createTopic("second", 2);
        restartOriginal("in", "second");
        restartOriginal("in");
        restore(save());
        restartOriginal("in", "second");
        restartOriginal("in");
        startShadow(namedSums("in"));

        assertAsks("partial-state", "stores have from [second]");
    }

    @Test
    void inputOfAStoreWithoutAChangelogIsCreatedAgain_asks() {
        assertAsksAfterReplacing(builder -> builder.<String, Long>stream("in")
                .groupByKey()
                .reduce(
                        Long::sum,
                        Materialized.<String, Long>as(Stores.persistentKeyValueStore("sums"))
                                .withLoggingDisabled()));
    }

    @Test
    void inputBeforeAnIntermediateTopicIsCreatedAgain_asks() {
        assertAsksAfterReplacing(
                namedSums("other").andThen(builder -> builder.stream("in").to("other")));
    }

    private void assertAsksAfterReplacing(Consumer<StreamsBuilder> code) {
        startOriginal(code, 100);
        replaceInput();
        original.deploy(build(code));
        original.runFor(3_000);
        startShadow(code);

        assertAsks("partial-state", "stores have from [in]");
    }

    @Test
    void partialResetKeepsAStore_asks() {
        startOriginal(namedSums("in"), 100);
        original.stop(false);
        DisturbedReset.run(
                ApplicationReset.of(original.settingsOfTools()).deletingOnly(Set.of()),
                original.settingsOfTools(),
                original.logOfTools(),
                false);
        restartOriginal("in");
        startShadow(namedSums("in"));

        assertAsks("partial-state", "from before a reset");
    }

    @Test
    void onlyTheOriginalsStoreIsFedByAPattern_asks() {
        startOriginal(
                builder -> sumsOf(builder.stream(Pattern.compile("in.*")))
                        .toStream()
                        .to("out"),
                100);
        startShadow(sums(in -> in));

        assertAsks("partial-state", "that a pattern has matched");
    }

    @Test
    void shadowAcceptsToHaveLostAChangelogSinceItsRestore_asks() {
        Consumer<StreamsBuilder> code =
                builder -> sumsOf(builder.stream("in")).mapValues(sum -> sum + 1, Materialized.as("view"));
        startOriginal(code, 100);
        restore(save());
        shadow.cluster().topics().delete("next-view-changelog");
        shadow.changeSetting("deployment.accepted.changes", "view");
        startShadow(code);

        assertAsks("partial-state", "may lack earlier records in [view]");
    }

    private void replaceInput() {
        original.stop(false);
        original.cluster().topics().delete("in");
        original.createTopic("in", 2);
    }

    private void restartOriginal(String... inputs) {
        original.stop(false);
        original.deploy(build(namedSums(inputs)));
        original.runFor(3_000);
    }

    private static Consumer<StreamsBuilder> namedSums(String... inputs) {
        return builder -> builder.<String, Long>stream(List.of(inputs))
                .groupByKey()
                .reduce(Long::sum, Materialized.as("sums"))
                .toStream()
                .to("out");
    }
}
