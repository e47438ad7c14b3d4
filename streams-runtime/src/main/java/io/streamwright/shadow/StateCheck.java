package io.streamwright.shadow;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.command.History;
import io.streamwright.change.command.Inventory;
import io.streamwright.change.command.OwnTopics;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.input.FormerInputs;
import io.streamwright.change.input.InputLoss;
import io.streamwright.change.input.InputReaders;
import io.streamwright.change.input.PresentValues;
import io.streamwright.change.input.RetainedInput;
import io.streamwright.change.shadow.ShadowRecord;
import io.streamwright.control.Deployment;
import io.streamwright.control.InputUse;
import io.streamwright.control.PresentValue;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.task.input.LossMark;
import io.streamwright.topology.ShadowTopics;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Asks before a switch unless the shadow's state is known to be whole: each store has had all records of its inputs, and all edits of the
 * original.
 *
 * @param theirs the original's deployment record
 * @param own the shadow's
 */
record StateCheck(Party original, Party shadow, ShadowRecord record, Deployment theirs, Deployment own) {
    static final String PARTIAL_STATE = "partial-state";

    void ask(Preflight check) {
        askAboutLosses(check, partialInputs());
        ask(
                check,
                compactedStreams(),
                "compaction may have removed records of ",
                " before the shadow read them. Check it with compare, or start it from a new savepoint");
        ask(
                check,
                Sets.union(own.state().gaps().all(), unrecordedGaps()),
                "the shadow may lack earlier records in ",
                ": these began empty after their input did, or a deployment has warned about them. Give them the names that they have in the original and restore a new savepoint, or reset the whole shadow to the beginning of its inputs");
        ask(
                check,
                theirs.state().edits().placesBeyond(own.state().edits()),
                "the shadow lacks the original's edits and erasures in ",
                ". Start it from a new savepoint");
        ask(
                check,
                FormerInputs.lackedBy(own.descriptions(), theirs.descriptions()),
                "the shadow may lack rows that the original's stores have from ",
                ": the present inputs may no longer have those records. Start it from a new savepoint");
        askIfSavepointIsUndone(check);
        askAboutPresentValues(check);
    }

    /**
     * Asks about the original's stores whose past inputs are not on record.
     *
     * @param unchecked the outputs in which no comparison would show missing rows: streams, and tables that are corrected
     */
    void askAboutAdoptedStores(Preflight check, Set<String> unchecked) {
        if (unchecked.stream().anyMatch(this::mayDependOnStores)) {
            ask(
                    check,
                    FormerInputs.adoptedBeyond(own.descriptions(), theirs.descriptions()),
                    "the shadow may lack rows of the original's stores ",
                    ": their past inputs are not on record, as with Kafka Streams. Check with compare that only the intended results differ. A new savepoint, after the original has recorded them, avoids the question, but also carries over wrong rows");
        }
    }

    /** Warns about those stores, since a filter or join can hide their differences from a comparison. */
    Optional<String> warningOfAdoptedStores() {
        return Optional.of(FormerInputs.adoptedBeyond(own.descriptions(), theirs.descriptions()))
                .filter(stores -> !stores.isEmpty())
                .map(
                        stores -> "the past inputs of the original's stores " + stores
                                + " are not on record. If they ever read other topics, the shadow may lack rows that no output shows yet");
    }

    /** The record does not tell which stores reach a topic that user code chooses, nor what a custom store reaches. */
    private boolean mayDependOnStores(String output) {
        String copy = new ShadowTopics(shadow.id()).copyOf(output);
        return own.topics().filter(named -> named.outputs().contains(copy)).isEmpty()
                || own.descriptions().values().stream()
                        .anyMatch(store -> store.isStore()
                                ? !Collections.disjoint(store.outputs(), List.of(output, copy))
                                : InputReaders.areNotedIn(store));
    }

    /** The original may since have processed records that it had skipped or passed over. */
    private void askIfSavepointIsUndone(Preflight check) {
        ShadowRecord.Saved saved = record.beginning().saved();
        if (record.beginning().hasState()
                && !History.of(original.application.log(), original.id())
                        .continuesSavepoint(
                                saved.timeMs(shadow.readImage()
                                        .events()
                                        .lastRewindMs()
                                        .orElse(0)),
                                saved.historyId())) {
            check.ask(
                    PARTIAL_STATE,
                    original.id()
                            + " was reset or rescaled, or restored to before the shadow's savepoint, or its history lacks that savepoint."
                            + " So the shadow may lack records that it had skipped or passed over until then. Start it from a new savepoint. If its results do not depend on them");
        }
    }

    /** Asks about the input that the shadow has lost, and the global tables that have changed, while it caught up. */
    void askAtCut(Preflight check) {
        askAboutLosses(
                check,
                ShadowRecord.require(shadow.application.log(), new ShadowTopics(shadow.id()))
                        .beginning()
                        .partialInputs()
                        .orElse(Set.of()));
        askAboutPresentValues(check);
    }

    private void askAboutLosses(Preflight check, Set<String> known) {
        ask(
                check,
                Sets.union(known, expiredInputs()),
                "the shadow's state may lack records of ",
                ": it began behind them without a savepoint of the original, or retention or compaction had removed them. Restore a new savepoint with the shadow's settings");
    }

    private static void ask(Preflight check, Set<String> names, String before, String after) {
        if (!names.isEmpty()) {
            check.ask(PARTIAL_STATE, before + names + after + ". If its results do not depend on them");
        }
    }

    private InputReaders readers() {
        List<String> changelogs = own.descriptions().values().stream()
                .map(StateDescription::topic)
                .filter(topic -> topic.endsWith("-changelog"))
                .toList();
        return InputReaders.in(own.descriptions(), Map.of())
                .withUndescribed(changelogs, own.descriptions(), record.inputs(), shadow.id());
    }

    private Set<String> partialInputs() {
        ShadowRecord.Beginning beginning = record.beginning();
        InputReaders readers = readers();
        if (beginning.skipsInput()) {
            return beginning.hasState()
                    ? beginning.partialInputs().orElse(Set.of())
                    : readers.uses().rowKeySet();
        }
        return beginning
                .partialInputs()
                .orElseGet(() -> RetainedInput.losses(
                                shadow.application.log(),
                                Maps.toMap(shadow.application.partitionsOf(record.inputs()), _ -> 0L),
                                readers,
                                RetainedInput.State.EMPTY)
                        .stream()
                        .filter(InputLoss::isLikely)
                        .map(InputLoss::topic)
                        .collect(Collectors.toSet()));
    }

    /** Returns the inputs of the tasks that retention has overtaken. The original has written the results of those without state or table. */
    private Set<String> expiredInputs() {
        InputReaders readers = readers();
        // The record does not tell which inputs such a table has.
        boolean hasTableWithoutStore = own.outputs().orElse(Map.of()).values().stream()
                .anyMatch(table -> table.isWritten() && table.stores().isEmpty());
        return Sets.filter(
                Inventory.topicsOf(Maps.filterValues(shadow.application.offsets(), LossMark::isIn)
                        .keySet()),
                topic -> hasTableWithoutStore
                        || readers.uses().containsRow(topic)
                        || OwnTopics.isRepartition(shadow.id(), topic));
    }

    /** Live tasks take their gaps for markers, and the checks of other gaps may not have finished. */
    private Set<String> compactedStreams() {
        InputReaders readers = readers();
        Set<TopicPartition> ofStreams = shadow.application.partitionsOf(Sets.filter(
                record.inputs(),
                topic -> !readers.storesOn(topic, InputUse.RECORDS).isEmpty()));
        return RetainedInput.from(
                        shadow.application.log(),
                        Maps.toMap(
                                ofStreams,
                                input -> record.beginning().inputOffsets().getOrDefault(input, 0L)))
                .stream()
                .filter(RetainedInput::mayLackRecords)
                .map(input -> input.partition().topic())
                .collect(Collectors.toSet());
    }

    /** Asks if a store depends on something that is read at its present value, unless that is known to be unchanged. */
    private void askAboutPresentValues(Preflight check) {
        for (PresentValue value : PresentValue.values()) {
            Set<String> stores = Sets.union(
                    PresentValues.storesOn(value, own.descriptions()),
                    PresentValues.storesOn(value, theirs.descriptions()));
            if (!stores.isEmpty()) {
                check.ask(
                        "present-values", // nothing avoids it, so its answer must cover no other question
                        "the stores " + stores + " depend on " + value.description()
                                + ", which may have changed since the original read its input. A new savepoint lowers that risk, but does not remove this question. If compare shows no difference that matters");
            }
        }
        // Any join, processor or transformer can read a global table.
        Set<String> globals = own.topics()
                .filter(_ -> !readers().uses().isEmpty())
                .map(RecordedTopics::globals)
                .orElse(Set.of());
        ask(
                check,
                Set.copyOf(Sets.filter(globals, topic -> !isAsSaved(topic))),
                "the global tables on ",
                " may have changed since the original read the same input, so the shadow may have joined other rows into its stores. Start it from a savepoint of the running original, taken after their last change");
    }

    private boolean isAsSaved(String topic) {
        ShadowRecord.Beginning beginning = record.beginning();
        return beginning.exactOutputs().contains(topic)
                && beginning
                        .endOffsets()
                        .entrySet()
                        .containsAll(shadow.topics()
                                .stableOffsets(shadow.application.partitionsOf(Set.of(topic)))
                                .entrySet());
    }

    /** If the shadow's beginning does not tell its partial inputs, only the original's stores can have been in its savepoint. */
    private Set<String> unrecordedGaps() {
        if (!record.beginning().hasState() || record.beginning().partialInputs().isPresent()) {
            return Set.of();
        }
        return Sets.difference(
                Maps.filterValues(own.state().storesInUse(), StateDescription::hasOwnChangelog)
                        .keySet(),
                theirs.descriptions().keySet());
    }
}
