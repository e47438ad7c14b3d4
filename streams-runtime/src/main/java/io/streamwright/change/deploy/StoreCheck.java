package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import io.streamwright.change.deploy.AcceptedChanges.Kind;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.change.input.FormerInputs;
import io.streamwright.change.input.InputReaders;
import io.streamwright.control.Builds;
import io.streamwright.control.Fill;
import io.streamwright.control.Partitioning;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.StateDescription;
import io.streamwright.log.TopicSpec;
import io.streamwright.topology.Flow;
import io.streamwright.topology.TableOperator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Checks the stores of the starting topology against their earlier state, and gives each its next description. Used for one comparison. */
record StoreCheck(
        Declaration declared,
        LogFacts facts,
        Matching matching,
        Fill fill,
        SerdeCheck serdes,
        Readings readings,
        PendingWorkCheck pending,
        long nowMs,
        DeploymentReport report) {

    /** Takes the description that follows from the topology, and returns it with the store's history. */
    StateDescription check(String name, StateDescription now) {
        DeclaredStore store = Objects.requireNonNull(declared.stores().get(name));
        StateDescription old = facts.before().get(name);
        boolean hasTopic = facts.existing().contains(now.topic());
        StateDescription ofRows = now.topic().isEmpty() || hasTopic ? old : null;
        boolean isCleared = fill.cleared().contains(name);
        boolean hasSameFormat = checkRows(name, store, old, now)
                || (old != null
                        && old.shape().equals(now.shape())
                        && old.partitioning()
                                .map(Partitioning::kind)
                                .equals(Optional.of(store.role().kind())));
        RecordedSerdes read =
                serdes.check(store, ofRows, hasSameFormat && now.hasOwnChangelog() && hasTopic, isCleared, report);
        StateDescription next = readings.addTo(now.following(old, read), ofRows);
        if ((now.hasOwnChangelog() || now.topic().isEmpty()) && !isCleared) {
            next = withFormerInputs(ofRows, next);
        }
        report.used("store " + name, now.hasOwnChangelog() ? hasTopic : old != null);
        if (!fill.targets().contains(name)) {
            checkMissedInput(name, old, now);
        }
        return new Builds(facts.before()).noteIn(next, name, fill);
    }

    /** Returns whether a store is compatible with the rows that it finds under its name. */
    private boolean checkRows(String name, DeclaredStore store, @Nullable StateDescription old, StateDescription now) {
        var compatibility = new StoreCompatibility(declared, facts);
        boolean keepsRows = !fill.cleared().contains(name);
        Optional<String> conflict =
                compatibility.conflict(store, old, now, matching.present(name).isUnnamed() && keepsRows);
        if (conflict.isEmpty()) {
            if (old != null && keepsRows) {
                checkOwner(name, store, now);
            } else if (old == null && !facts.existing().contains(now.topic()) && keepsResultsOfStream(name, store)) {
                checkEmptyStart(name, now);
            }
            return true;
        }
        report.incompatible(Kind.STATE, name, conflict.get());
        return false;
    }

    /**
     * Reports a store that has another operator's rows, or may have. Only that of a stream is refused here: a derived table has the
     * {@link FillChoice}, and pending work the {@link PendingWorkCheck}.
     */
    private void checkOwner(String name, DeclaredStore store, StateDescription now) {
        Matching.Verdict verdict = matching.verdictOn(name);
        if (verdict == Matching.Verdict.OWN || !facts.mayHaveRows(now) || pending.isEmptyHolder(store)) {
            return;
        }
        String remedy = "each former operator the old name of its store " + Advice.howToName(now)
                + ", or its old place in the code, and new operators names of their own";
        if (verdict == Matching.Verdict.PASSED && keepsResultsOfStream(name, store)) {
            report.incompatible(
                    Kind.STATE,
                    name,
                    "its generated name has passed to another operator: "
                            + matching.proofOfPassing(name).orElseThrow() + ". Give " + remedy);
        } else {
            report.doubtful(
                    name,
                    "has the rows of another operator if an unnamed one was inserted, removed or moved before it, or has taken its place."
                            + " In that case, give " + remedy);
        }
    }

    /** Refuses a stream's new store if its operator is not new, and the user has not asked for a new beginning by replacing a chosen name. */
    private void checkEmptyStart(String name, StateDescription now) {
        Optional<TableOperator> table = declared.topology().tables().ofStore(name);
        if (!table.map(own -> own.kind() != TableOperator.Kind.SOURCE).orElse(now.isOfStreamJoin())) {
            return;
        }
        List<String> former = matching.unnamedPredecessorsOf(name).stream()
                .filter(operator -> facts.mayHaveRows(operator.record()))
                .map(StoreOperator::store)
                .toList();
        if (!former.isEmpty()) {
            report.incompatible(
                    Kind.STATE,
                    name,
                    "it would start empty, although its operator"
                            + (now.outputs().isEmpty() ? "" : ", which writes " + now.outputs() + ",")
                            + " has its rows in store " + String.join(" or ", former) + ". Give the store that name "
                            + Advice.howToName(now));
        } else {
            table.filter(own -> own.kind() == TableOperator.Kind.TO_TABLE)
                    .ifPresent(own -> checkNewStoreOfToTable(name, now, own));
        }
    }

    private void checkNewStoreOfToTable(String name, StateDescription now, TableOperator table) {
        Set<String> inputs = matching.graph().inputsBefore(table.node());
        var flow = new Flow(declared.topology());
        var plan = new FillPlan(declared.topology(), Fill.NONE);
        Set<String> emittingAllRows = declared.topology().tables().all().stream()
                .filter(other -> Sets.difference(fill.targets(), fill.quiet()).contains(plan.nameOf(other)))
                .map(TableOperator::node)
                .collect(Collectors.toSet());
        if (facts.consumed().keySet().stream()
                .noneMatch(source -> flow.from(source, node -> !emittingAllRows.contains(node))
                        .contains(table.node()))) {
            return;
        }
        // Without a changelog or a record, the store may be one that Kafka Streams has left on the disks.
        if (now.hasOwnChangelog() || !facts.recorded().isEmpty()) {
            report.incompatible(
                    Kind.OUTDATED,
                    name,
                    "it is a new store of a toTable, so it would lack the rows of " + inputs
                            + " that were already consumed. To get them, " + Advice.RECOMPUTE);
        } else {
            report.doubtful(
                    name,
                    "is not filled with the rows of " + inputs + " that were already consumed. If you need them, "
                            + Advice.RECOMPUTE);
        }
    }

    private boolean keepsResultsOfStream(String name, DeclaredStore store) {
        return matching.present(name).derivation().isEmpty()
                && store.role().kind().pendingWork().isEmpty();
    }

    /** Takes a store that is not filled. */
    private void checkMissedInput(String name, @Nullable StateDescription old, StateDescription now) {
        boolean hasTopic = facts.existing().contains(now.topic());
        if (old != null && old.isOrphaned()) {
            if (hasTopic) {
                new MissedInput(declared, facts)
                        .conflict(name, old)
                        .ifPresent(reason -> report.incompatible(Kind.OUTDATED, name, reason));
            }
            report.warning("store " + name + " is used again, "
                    + (facts.missingChangelogs().contains(now.topic())
                            ? "but starts empty because its changelog was deleted"
                            : "and lacks any records that were processed without it"));
        } else if (old == null && !facts.recorded().isEmpty() && !hasTopic) {
            report.startsEmpty(name);
        }
    }

    /** Checks and describes the internal topics that are no described store's changelog, under names that no store can have. */
    Map<String, StateDescription> checkOtherTopics() {
        Set<String> ofStores =
                declared.stores().values().stream().map(DeclaredStore::topic).collect(Collectors.toSet());
        Set<String> inputs = declared.layout().inputPartitions(_ -> true).keySet();
        Map<String, StateDescription> records = new TreeMap<>();
        for (TopicSpec topic : declared.layout().internalTopics()) {
            if (!ofStores.contains(topic.name())) {
                String name = StateDescription.nameOfTopic(declared.applicationId(), topic.name());
                records.put(
                        name,
                        checkTopic(
                                topic,
                                inputs.contains(topic.name()),
                                facts.before().get(name)));
            }
        }
        return records;
    }

    private StateDescription checkTopic(TopicSpec spec, boolean isInput, @Nullable StateDescription old) {
        String topic = spec.name();
        boolean exists = facts.existing().contains(topic);
        StateDescription now = serdes.checkTopic(
                topic,
                declared.paths().heldIn(topic),
                StateDescription.ofTopic(spec, isInput, declared.paths().ofTopic(topic)),
                old,
                exists && !facts.recorded().isEmpty(),
                report);
        return declared.topology()
                .storeRestoredFrom(now.topic(), declared.applicationId())
                .map(custom -> withFormerInputs(
                        exists ? old : null,
                        FormerInputs.withIds(declared.readers().addTo(now, custom.name()), facts.ids())))
                .orElse(now);
    }

    /** Takes a store that keeps its own rows, with the description of those if there is one. */
    private StateDescription withFormerInputs(@Nullable StateDescription ofRows, StateDescription now) {
        StateDescription next = ofRows == null ? now : FormerInputs.following(ofRows, now, nowMs);
        if (declared.topology().sources().stream()
                .anyMatch(source -> source.pattern().isPresent())) {
            // Such topics can come and go between two starts.
            return FormerInputs.untraced(next, "topics that a pattern has matched", nowMs);
        }
        if (ofRows != null) {
            boolean isTraced = InputReaders.areNotedIn(ofRows) || !facts.mayHaveRows(now);
            return isTraced ? next : FormerInputs.adopted(next, nowMs);
        }
        if (facts.missingChangelogs().contains(now.topic()) || !facts.mayHaveRows(now)) {
            return next;
        }
        // A partial reset may have removed the descriptions, and a savepoint of Kafka Streams has none.
        if (!facts.image().events().lastRewindId().isEmpty()) {
            return FormerInputs.untraced(next, "input from before a reset or restore", nowMs);
        }
        return now.hasOwnChangelog() ? FormerInputs.adopted(next, nowMs) : next;
    }
}
