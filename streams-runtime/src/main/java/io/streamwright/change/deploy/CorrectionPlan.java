package io.streamwright.change.deploy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import io.streamwright.change.correct.JoinRenewal;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.control.Correction;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.KeyLayout;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.StateDescription;
import io.streamwright.control.TableOutput;
import io.streamwright.topology.TableOperator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Plans the corrections of the keys in which outputs may differ from their tables.
 *
 * <p><b>Rule: an output whose table cannot say which of those keys are valid is outdated instead.</b> Corrections that are still owed pass to the
 * output's present table. Used for one check.
 */
final class CorrectionPlan {
    private final LogFacts facts;
    private final Deployment before;
    private final Deployment next;
    private final RecordedOperators recorded;
    private final OutputDescriptions descriptions;
    private final OutputHistory history;
    private final OutputFill fill;
    private final OutputMarks marks;
    private final AcceptedChanges accepted;
    private final List<Correction> corrections = new ArrayList<>();

    CorrectionPlan(
            LogFacts facts,
            Deployment next,
            RecordedOperators recorded,
            OutputDescriptions descriptions,
            OutputHistory history,
            OutputFill fill,
            OutputMarks marks,
            AcceptedChanges accepted) {
        this.facts = facts;
        this.before = facts.image().deployment();
        this.next = next;
        this.recorded = recorded;
        this.descriptions = descriptions;
        this.history = history;
        this.fill = fill;
        this.marks = marks;
        this.accepted = accepted;
    }

    /** Passes the corrections that are still owed to the present outputs. */
    void carryOver(Map<String, OutputPath> paths) {
        before.corrections().all().forEach(owed -> carryOver(owed, paths));
    }

    /** A restore does not know the topology that follows it, so its keys also go to the outputs that their store has now. */
    private void carryOver(Correction owed, Map<String, OutputPath> paths) {
        SetMultimap<String, String> outputsByPlace = TreeMultimap.create();
        paths.forEach((name, path) -> {
            boolean follows = owed.kind() == Correction.Kind.NOTED
                    && Sets.union(path.stores(), path.buffers()).contains(owed.store())
                    && (owed.outputs().isEmpty() || (path.obstacle().isEmpty() && !isGivenUp(name, path)));
            boolean isOwed = follows || owed.outputs().contains(name);
            if (isOwed && owed.kind() == Correction.Kind.NOTED && path.isOfDatabase()) {
                marks.outdate(name); // a restore also drops the records that the database has not got yet
            } else if (isOwed && canTakeKeys(name, path, owed.store(), owed.layout())) {
                outputsByPlace.put(placeOf(name, path, owed.store()).orElseThrow(), name);
            }
        });
        Multimaps.asMap(outputsByPlace).forEach((place, outputs) -> {
            if (place.equals(owed.store())) {
                corrections.add(owed.withOutputs(outputs));
            } else { // at once, so that the next start comes to the same list
                carryOver(owed.withStore(place).withOutputs(outputs), paths);
            }
        });
    }

    /**
     * Returns whether an earlier start has warned of an output as it is now. That decision stands until a new fill gives the output's
     * table all rows: other instances may already follow it, and a store that had started empty still lacks its rows.
     */
    private boolean isGivenUp(String name, OutputPath path) {
        boolean isRenewed =
                fill.begins() && (fill.isFilled(path) || path.stores().stream().anyMatch(fill::isQuiet));
        return !isRenewed
                && descriptions
                        .of(path)
                        .with(true, true)
                        .equals(before.outputs().orElse(Map.of()).get(name));
    }

    /** Plans the corrections of an output for stores that a fill replaces, or fills without sending their rows. */
    void replace(String name, OutputPath path, TableOutput former, Set<String> replaced, Set<String> unsent) {
        if (former.obstacle().isPresent() && !wasMirror(path, former)) {
            if (!former.stores().equals(path.stores()) || !replaced.isEmpty() || !unsent.isEmpty()) {
                path.join()
                        .filter(_ -> fill.isFilled(path)
                                && !OutputDescriptions.hasOtherOperators(former, descriptions.of(path)))
                        .ifPresentOrElse(join -> renew(name, path, join), () -> marks.outdate(name));
            }
            return;
        }

        if (fill.isFilled(path) && fill.isBehindUnfinishedStore(former)) {
            marks.outdate(name);
        }
        // A restore has noted the keys of a store that the record lacks.
        Maps.filterKeys(before.descriptions(), replaced::contains).forEach((store, old) -> {
            if (!facts.existing().contains(old.topic())) {
                marks.outdate(name);
            } else if (canTakeKeys(name, path, store, KeyLayout.of(old))) {
                String place = placeOf(name, path, store).orElseThrow();
                add(Correction.Kind.REPLACED, place, old, name, followedEnds(old, former));
            }
        });
        Maps.filterKeys(next.descriptions(), unsent::contains).forEach((store, quiet) -> {
            if (canTakeKeys(name, path, store, KeyLayout.of(quiet))) {
                add(Correction.Kind.UNSENT, store, quiet, name, Map.of());
            }
        });
    }

    /** The fill of a foreign-key join without a store deletes no result, so the join is asked again for each former left row. */
    private void renew(String name, OutputPath path, JoinRenewal join) {
        Set<String> formerStores = recorded.graph().stream()
                .flatMap(known -> known.streamsTo(name)
                        .flatMap(stream -> OutputPath.leftStoresBefore(stream, known.tables()).stream()))
                .collect(Collectors.toCollection(TreeSet::new));
        if (formerStores.isEmpty()) {
            marks.outdate(name);
        }
        for (String store : formerStores) {
            StateDescription old = before.descriptions().get(store);
            String place = join.leftStores().contains(store) ? store : Collections.min(join.leftStores());
            if (old == null || !facts.existing().contains(old.topic())) {
                marks.outdate(name);
            } else if (canTakeKeys(name, path, place, KeyLayout.of(old))) {
                add(Correction.Kind.REPLACED, place, old, name, Map.of());
            }
        }
    }

    /** The record names only the first obstacle, so the former way must be like the present one. */
    private boolean wasMirror(OutputPath path, TableOutput former) {
        return path.mirror().isPresent()
                && former.steps().equals(descriptions.of(path).steps())
                && !former.stores().isEmpty()
                && before.descriptions().keySet().containsAll(former.stores());
    }

    /** Returns the offsets below which an output has had the deletions of a store. */
    private Map<TopicPartition, Long> followedEnds(StateDescription store, TableOutput output) {
        if (output.isOutdated() || !output.buffers().isEmpty()) {
            return Map.of();
        }
        return store.hasOwnChangelog()
                ? facts.topics().endOffsets(partitionsOf(store))
                : Maps.transformValues(facts.committed(), OffsetAndMetadata::offset);
    }

    private void add(
            Correction.Kind kind, String name, StateDescription store, String output, Map<TopicPartition, Long> ends) {
        Map<Integer, Correction.Range> ranges = new HashMap<>();
        partitionsOf(store)
                .forEach(partition ->
                        ranges.put(partition.partition(), new Correction.Range(0, ends.getOrDefault(partition, 0L))));
        int generation = Correction.generationAfter(before.corrections().all());
        corrections.add(
                new Correction(kind, name, KeyLayout.of(store), Set.of(output), store.topic(), ranges, generation));
    }

    private List<TopicPartition> partitionsOf(StateDescription store) {
        int count = facts.topics()
                .partitionCounts(Set.of(store.topic()))
                .getOrDefault(store.topic(), KeyLayout.of(store).partitions());
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(store.topic(), number))
                .toList();
    }

    /** Returns whether an output's table can say which keys of a store are valid. Otherwise the output is outdated. */
    private boolean canTakeKeys(String name, OutputPath path, String store, KeyLayout layout) {
        boolean isOwn = path.stores().contains(store) || path.buffers().contains(store);
        boolean isKept = isOwn && path.stores().stream().allMatch(history::wasInUse);
        boolean canTake = !accepted.has(AcceptedChanges.Kind.OUTPUT, name)
                && (path.obstacle().isEmpty()
                        || path.mirror().isPresent()
                        || path.join().filter(join -> join.takesKeysOf(store)).isPresent())
                && canTellOwnRows(name, path, store)
                && placeOf(name, path, store).isPresent()
                && (isOwn ? Set.of(store) : path.stores())
                        .stream()
                                .map(next.descriptions()::get)
                                .allMatch(present ->
                                        present != null && KeyLayout.of(present).takesKeysOf(layout))
                && (isOwn
                        || path.stores().stream()
                                .map(present -> KeyLayout.of(Objects.requireNonNull(
                                        next.descriptions().get(present))))
                                .anyMatch(layout::mayHaveSerdeOf))
                && (isKept || history.tablesBefore(path).noneMatch(this::lacksEarlierRows));
        if (!canTake) {
            marks.outdate(name);
        }
        return canTake;
    }

    /**
     * Returns whether the present operators can tell which former rows of a store an output has got. Behind a filter or join, they must be
     * the former operators, and read values of the same type.
     */
    private boolean canTellOwnRows(String name, OutputPath path, String store) {
        TableOutput former = before.outputs().orElse(Map.of()).get(name);
        if (former == null || !(former.mayOmitKeys() || path.mayOmitKeys())) {
            return true;
        }
        TableOutput now = descriptions.of(path);
        return former.steps().equals(now.steps())
                && (former.stores().equals(now.stores()) || former.operators().equals(now.operators()))
                && Stream.ofNullable(before.descriptions().get(store))
                        .map(CorrectionPlan::valueTypeOf)
                        .allMatch(type -> path.stores().stream()
                                .map(next.descriptions()::get)
                                .anyMatch(present ->
                                        present != null && valueTypeOf(present).equals(type)));
    }

    /** Returns the store that a correction names. Behind a filter or join, the former rows must stand in for those of a present one. */
    private Optional<String> placeOf(String name, OutputPath path, String store) {
        if (!path.mayOmitKeys() || Sets.union(path.stores(), path.buffers()).contains(store)) {
            return Optional.of(store);
        }
        Optional<TableOutput> former = before.outputs().map(all -> all.get(name));
        if (former.filter(old -> old.buffers().contains(store)).isPresent()) {
            return Optional.empty();
        }
        Set<String> added = former.filter(old -> old.stores().contains(store))
                .<Set<String>>map(old -> Sets.difference(path.stores(), old.stores()))
                .orElse(path.stores());
        if (added.size() == 1) {
            return Optional.of(Iterables.getOnlyElement(added));
        }
        // The operators are the same, so the stores come in the same order.
        List<String> present = List.copyOf(path.stores());
        return recorded.graph().stream()
                .flatMap(known -> known.streamsTo(name).map(stream -> OutputPath.storesBefore(stream, known.tables())))
                .filter(old -> old.size() == present.size() && old.contains(store))
                .map(old -> present.get(old.indexOf(store)))
                .filter(added::contains)
                .findFirst();
    }

    private static String valueTypeOf(StateDescription store) {
        return store.serdes().type(RecordedSerdes.valueField(""));
    }

    private boolean lacksEarlierRows(TableOperator table) {
        return !table.isDerived()
                && table.store()
                        .filter(name -> {
                            StateDescription store = next.descriptions().get(name);
                            return store == null
                                    || store.isOfWindowedAggregation()
                                    || (!history.wasInUse(name)
                                            && !store.inputs().containsKey(store.topic()));
                        })
                        .isPresent();
    }

    /** Returns the corrections for the next deployment record. */
    Entry.Corrections toEntry() {
        Entry.Corrections owed = before.corrections();
        // Tasks that had begun must wait for a new fill.
        boolean goesOn = corrections.equals(owed.all()) && !fill.begins();
        return goesOn ? owed : Entry.Corrections.of(corrections);
    }
}
