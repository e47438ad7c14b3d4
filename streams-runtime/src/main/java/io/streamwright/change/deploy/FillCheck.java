package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.Sets;
import io.streamwright.assign.TaskLayout;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.change.fill.LookupWait;
import io.streamwright.control.Fill;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.StateDescription;
import io.streamwright.migration.RecordedKinds;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the fill with which a deployment starts: none, the recorded one, or a new one. Used for one check.
 */
final class FillCheck {
    private final Declaration declared;
    private final Blueprint topology;
    private final TaskLayout layout;
    private final String applicationId;

    private final LogFacts facts;
    private final Matching matching;
    private final Map<String, StateDescription> before;

    FillCheck(Declaration declared, LogFacts facts, Matching matching) {
        this.declared = declared;
        this.topology = declared.topology();
        this.layout = declared.layout();
        this.applicationId = declared.applicationId();

        this.facts = facts;
        this.matching = matching;
        this.before = facts.before();
    }

    /** Returns the fill for the stores of the starting topology. It has no targets if lookups only wait for an earlier one. */
    Optional<RecordedFill> plan(Map<String, StateDescription> now, long nowMs, DeploymentReport report) {

        Optional<RecordedFill> next = choose(now, nowMs, report);
        Set<String> earlier = Sets.difference(
                facts.recorded().fill().map(RecordedFill::incomplete).orElse(Set.of()),
                next.map(RecordedFill::fill).orElse(Fill.NONE).targets());
        Set<String> awaited = new LookupWait(topology, applicationId, earlier).isOver() ? Set.of() : earlier;
        Set<String> racing = Stream.concat(next.stream(), facts.recorded().fill().stream())
                .flatMap(fill -> fill.quiet().stream())
                .filter(store -> topology.tables()
                        .ofStore(store)
                        .filter(table -> table.isDerived() && !table.isLocal())
                        .isPresent())
                .collect(Collectors.toSet());
        return awaited.isEmpty() && racing.isEmpty()
                ? next
                : Optional.of(next.orElseGet(() -> offsets().begin(Fill.NONE, topology, layout))
                        .inTransit(awaited, racing));
    }

    private Optional<RecordedFill> choose(Map<String, StateDescription> now, long nowMs, DeploymentReport report) {

        Optional<RecordedFill> unfinished =
                facts.recorded().fill().filter(recorded -> !offsets().isFinished(recorded, facts.existing()));
        Fill former = unfinished.map(RecordedFill::fill).orElse(Fill.NONE);
        for (String store : Sets.intersection(former.targets(), now.keySet())) {
            if (topology.tables()
                    .ofStore(store)
                    .filter(TableOperator::isDerived)
                    .isEmpty()) {
                report.doubtful(store, "is not filled, because it no longer derives from tables");
            }
        }
        if (topology.tables().all().stream()
                .noneMatch(table -> table.isDerived() && table.kind() != TableOperator.Kind.TO_STREAM)) {
            return Optional.empty();
        }
        StoreChanges changes = changes(now);

        if (unfinished.isPresent()
                && offsets().canContinue(unfinished.get(), topology)
                && now.keySet().stream().noneMatch(store -> matching.verdictOn(store) == Matching.Verdict.PASSED)
                && !needsRebuild(changes, report)) {
            // Its targets were judged when it began.
            var unreported = new DeploymentReport(applicationId, declared.accepted());
            Set<String> present = topology.tables().all().stream()
                    .map(new FillPlan(topology, Fill.NONE)::nameOf)
                    .collect(Collectors.toSet());
            Fill next = former.withOutputsOf(Sets.union(
                    Sets.intersection(former.targets(), present),
                    new FillChoice(declared, changes, matching, former, unreported).targets));
            return next.equals(former) ? unfinished : Optional.of(offsets().begin(next, topology, layout));
        }
        var choice = new FillChoice(declared, changes, matching, former, report);
        if (choice.targets.isEmpty()) {
            return Optional.empty();
        }
        Map<TopicPartition, Long> outdated = new HashMap<>();
        for (String target : choice.targets) {
            Map<TopicPartition, Long> ends = unreadEnds(topicsOf(target));
            outdated.putAll(ends);
            if (!ends.isEmpty()) {
                choice.cleared.add(target); // that stage makes the fill wait for their readers
            }
        }
        long lastId = facts.committed().values().stream()
                .mapToLong(offset -> FillPlan.lastIdIn(
                        CommittedTime.decode(offset.metadata()).saved()))
                .reduce(former.id(), Math::max);
        var fill = new Fill(Math.max(nowMs, lastId + 1), choice.targets, choice.cleared, choice.quiet, outdated);
        return Optional.of(offsets().begin(fill, topology, layout));
    }

    /**
     * Judges changed operators as if no fill were running. They can arrive by a rolling restart, in which a fill must not start over without
     * the warning that a rebuild gives.
     */
    private boolean needsRebuild(StoreChanges changes, DeploymentReport report) {
        return changes.now().keySet().stream().anyMatch(matching::hasOtherDerivation)
                && !new FillChoice(declared, changes, matching, Fill.NONE, report).cleared.isEmpty();
    }

    private FillOffsets offsets() {
        return new FillOffsets(facts.committed());
    }

    /**
     * Returns whether no store needs the unread records of a topic that is no longer used. It must hold updates of tables, and
     * no store that is kept may have moved to another topic.
     */
    boolean mayAbandon(String topic, Fill fill) {
        boolean isOfTables = Optional.ofNullable(before.get(StateDescription.nameOfTopic(applicationId, topic)))
                .flatMap(recorded -> RecordedKinds.ofTopic(topic, recorded, List.of()))
                .filter(EnumSet.of(RowKind.CHANGES, RowKind.REQUESTS, RowKind.RESPONSES)::contains)
                .isPresent();
        return isOfTables
                && Sets.difference(before.keySet(), fill.targets()).stream()
                        .flatMap(store -> topicsOf(store).stream())
                        .allMatch(used -> before.containsKey(StateDescription.nameOfTopic(applicationId, used)));
    }

    private List<String> topicsOf(String store) {
        return topology.tables().ofStore(store).flatMap(TableOperator::topics).stream()
                .flatMap(via -> via.readers().keySet().stream())
                .map(topic -> TopicRef.internal(topic).resolve(applicationId))
                .toList();
    }

    /** Without a record, as after Kafka Streams, the changelogs must tell which stores there were. */
    private StoreChanges changes(Map<String, StateDescription> now) {
        Multimap<String, String> consumed = facts.consumed();
        Map<String, StateDescription> unrecorded = Maps.filterKeys(now, name -> !before.containsKey(name));
        Set<String> written = facts.written(unrecorded.values().stream()
                .filter(StateDescription::hasOwnChangelog)
                .map(StateDescription::topic)
                .toList());
        Set<String> withRows = Maps.filterValues(unrecorded, store -> written.contains(store.topic()))
                .keySet();
        Set<String> added = new HashSet<>();
        Set<String> doubtful = new HashSet<>();
        Maps.filterKeys(unrecorded, name -> !withRows.contains(name)).forEach((name, store) -> {
            boolean feedsRows = topology.tables().ofStore(name).stream()
                    .flatMap(table -> topology.tables().behind(table).stream())
                    .flatMap(table -> table.store().stream())
                    .anyMatch(withRows::contains);
            boolean isNew = store.topic().isEmpty()
                    ? !facts.recorded().isEmpty() || consumed.isEmpty()
                    : facts.missingChangelogs().contains(store.topic()) || !feedsRows;
            (isNew ? added : doubtful).add(name);
        });
        return new StoreChanges(facts.recorded(), now, added, doubtful, consumed, facts.existing());
    }

    private Map<TopicPartition, Long> unreadEnds(List<String> names) {
        return Maps.filterEntries(
                facts.endsOf(names),
                end -> end.getValue()
                        > facts.committed()
                                .getOrDefault(end.getKey(), new OffsetAndMetadata(0))
                                .offset());
    }
}
