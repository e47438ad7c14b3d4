package io.streamwright.change.deploy;

import com.google.common.collect.Collections2;
import com.google.common.collect.Maps;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.change.deploy.AcceptedChanges.Kind;
import io.streamwright.change.input.FormerInputs;
import io.streamwright.change.input.PresentValues;
import io.streamwright.control.Deployment;
import io.streamwright.control.Fill;
import io.streamwright.control.OperatorGraph;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.RecordedState;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.control.StateGaps;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.store.RowEdits;
import io.streamwright.topology.ShadowTopics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides what a start owes to the application's earlier runs: its refusals and warnings, its fill, its corrections, and the next record.
 * It changes nothing in the log. Used once.
 *
 * @param serdes tries the serdes on stored rows
 * @param pending looks for pending work in topics
 */
record Comparison(
        Declaration declared,
        LogFacts facts,
        Map<String, OutputPath> outputs,
        SerdeCheck serdes,
        Readings readings,
        PendingWorkCheck pending,
        long nowMs,
        DeploymentReport report) {

    /** Returns the next record. Takes what this start has found impaired before it created its topics. */
    Deployment decide(Set<String> impairedBefore) {
        Deployment recorded = facts.image().deployment();
        RecordedTopics written = new RoleCheck(declared.config(), facts.image(), facts.topics())
                .verify(facts.existing(), declared.topics());
        var graph = new GraphAnalysis(declared.graph());
        Map<String, StoreOperator> operators = describeOperators(graph);
        Map<String, StateDescription> described = new TreeMap<>(Maps.transformValues(operators, StoreOperator::record));
        var matching = new Matching(new RecordedOperators(recorded.state()), graph, operators, unrecorded(described));
        var fillCheck = new FillCheck(declared, facts, matching);
        Optional<RecordedFill> planned = fillCheck.plan(described, nowMs, report);
        Fill fill = planned.map(RecordedFill::fill).orElse(Fill.NONE);
        report.filled(fill);

        var stores = new StoreCheck(declared, facts, matching, fill, serdes, readings, pending, nowMs, report);
        Map<String, StateDescription> after = new TreeMap<>(Maps.transformEntries(described, stores::check));
        checkPendingWork(after, matching);
        after.putAll(stores.checkOtherTopics());
        Map<String, StateDescription> edits = new WaitingEdits(pending, fill)
                .verify(
                        facts.before(),
                        described.keySet(),
                        declared.layout().inputPartitions(_ -> true).keySet(),
                        facts.existing(),
                        report);
        edits.forEach((store, record) -> after.put(RowEdits.storeOf(store), record));
        addOrphans(after, matching.recorded());
        new UnusedTopics(declared, facts, pending, report)
                .check(
                        Set.copyOf(Collections2.transform(edits.values(), StateDescription::topic)),
                        topic -> fillCheck.mayAbandon(topic, fill));
        Deployment next =
                recorded.withState(withHistory(after, fill, impairedBefore).withFill(planned));
        Optional<OperatorGraph> graphNow = Optional.of(declared.graph());
        // The rows that a mend has sent so far may be those of other operators.
        boolean hasSameGraph = recorded.state().graph().equals(graphNow);
        return needsRecord(next)
                ? withOutputs(hasSameGraph ? next : next.withoutMend(), matching)
                        .withState(next.state().withGraph(graphNow))
                        .withTopics(written.ignoringPartitioner(declared.mustKeepHash(recorded)))
                : next;
    }

    private Map<String, StoreOperator> describeOperators(GraphAnalysis graph) {
        String writtenTo = facts.idOf(DeploymentTopic.nameFor(declared.applicationId()));
        Map<String, StoreOperator> operators = new TreeMap<>();
        declared.stores().forEach((name, store) -> {
            StateDescription record =
                    declared.readers().addTo(store.toRecord(facts.idOf(store.topic()), writtenTo), name);
            operators.put(name, graph.operatorOf(name, FormerInputs.withIds(record, facts.ids())));
        });
        return operators;
    }

    /** Returns the stores that have run without a description. If there is no record at all, one may have had no row yet. */
    private Set<String> unrecorded(Map<String, StateDescription> described) {
        Map<String, StateDescription> candidates = Maps.filterEntries(
                described,
                store -> !facts.before().containsKey(store.getKey())
                        && !facts.missingChangelogs().contains(store.getValue().topic()));
        if (facts.recorded().isEmpty()) {
            return candidates.keySet();
        }
        Set<String> written = facts.written(
                candidates.values().stream().map(StateDescription::topic).toList());
        return Maps.filterValues(candidates, store -> written.contains(store.topic()))
                .keySet();
    }

    private void checkPendingWork(Map<String, StateDescription> now, Matching matching) {
        facts.recorded().storesInUse().forEach((name, old) -> {
            if (!report.accepts(Kind.PENDING, name)
                    && old.hasOwnChangelog()
                    && facts.existing().contains(old.topic())) {
                pending.verify(name, old, now.get(name), matching, report);
            }
        });
    }

    private void addOrphans(Map<String, StateDescription> after, RecordedOperators operators) {
        var missed = new MissedInput(declared, facts);
        Maps.difference(facts.before(), after).entriesOnlyOnLeft().forEach((name, old) -> {
            if (old.isStore()) {
                report.orphaned("store " + name);
            }
            // While its changelog exists, a later store of this name would restore from it.
            if (old.hasOwnChangelog() && facts.existing().contains(old.topic())) {
                after.put(name, missed.orphan(operators.withOperator(name, old)));
            }
        });
    }

    /** Adds what replays and switches must know about the past of the state. */
    private RecordedState withHistory(Map<String, StateDescription> after, Fill fill, Set<String> impairedBefore) {
        RecordedState before = facts.recorded();
        // A shadow's rows may stem from its earlier versions, or from the original's savepoint.
        PresentValues.addTo(
                after,
                writesCopies() ? before.descriptions() : Map.of(),
                declared.topology(),
                declared.layout(),
                declared.applicationId());
        return RecordedState.EMPTY
                .withDescriptions(after)
                .withEdits(before.edits().dated(nowMs))
                .withGaps(
                        writesCopies()
                                ? new GapCheck(declared, facts, after, fill, report).find(impairedBefore)
                                : StateGaps.NONE);
    }

    private boolean needsRecord(Deployment next) {
        return declared.topics().isNeeded()
                || !next.state().isEmpty()
                || !outputs.isEmpty() // an output keeps the rows of a table without a store too
                || next.topics().isPresent()
                || writesCopies();
    }

    private Deployment withOutputs(Deployment next, Matching matching) {
        Deployment recorded = facts.image().deployment();
        Deployment checked = new OutputCheck(
                        declared,
                        facts,
                        outputs,
                        output -> writesCopies() ? ShadowTopics.writtenFor(output, declared.config()) : output,
                        matching,
                        next,
                        report)
                .run();
        // A switch needs whole copies, and a rebuild retracts only the keys that the last store has.
        return writesCopies() ? checked.withOutdatedOutputs(recorded.outdatedOutputs()) : checked;
    }

    private boolean writesCopies() {
        return ShadowTopics.of(declared.config()).isPresent() && !facts.image().isLive();
    }
}
