package io.streamwright.savepoint;

import com.google.common.collect.Sets;
import io.streamwright.change.input.InputReaders;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StateDescription;
import io.streamwright.savepoint.SavedTopic.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Finds the records of a savepoint that have left the stores upstream of a store, and have yet to reach it. The deployment record does
 * not have the whole topology, so a holder counts unless the record rules it out.
 */
record RecordsUnderway(StoreImage target) {
    /** Returns the warning for an edit of the store; empty if nothing is underway, or the store itself holds waiting records. */
    Optional<String> warning() {
        List<String> holders = target.kind().pendingWork().isPresent() ? List.of() : holders();
        return holders.isEmpty()
                ? Optional.empty()
                : Optional.of("store " + target.name() + " may still get " + String.join(", ", holders)
                        + ". They are applied on top of its edited rows, so a value that was recomputed from the input or from other stores counts them twice."
                        + " Forward an edit of the source table instead, or edit a savepoint in which nothing waits");
    }

    private List<String> holders() {
        Manifest manifest = target.manifest();
        Set<String> inputs = inputsOf(target.description());
        List<SavedTopic> written = manifest.topics().stream()
                .filter(topic -> topic.role() == Role.REPARTITION
                        ? !topic.isOfSink()
                        : manifest.recorded().mayWrite(topic.name()))
                .toList();
        boolean followsOtherTasks =
                inputs.isEmpty() || written.stream().anyMatch(topic -> inputs.contains(topic.name()));
        List<String> holders = new ArrayList<>();
        for (SavedTopic topic : written) {
            boolean mayBeUpstream = inputs.contains(topic.name())
                    || (followsOtherTasks && !target.description().outputs().contains(topic.name()));
            if (mayBeUpstream && (topic.role() == Role.INPUT ? topic.hasLag() : topic.records() > 0)) {
                holders.add("the unread records of topic " + topic.name());
            }
        }
        // A processor may also write to the store, from an input that its table does not need.
        Set<String> origins = Sets.union(
                InputReaders.notedIn(target.description()).keySet(),
                followsOtherTasks ? target.description().sources() : inputs);
        for (String name : manifest.changelogs().keySet()) {
            StoreImage other = StoreImage.of(target.directory(), manifest, name);
            boolean mayBeUpstream = !name.equals(target.name())
                    && !other.description().isOrphaned()
                    && mayComeFrom(other.description(), origins)
                    && (followsOtherTasks || !Collections.disjoint(inputs, inputsOf(other.description())));
            if (mayBeUpstream && manifest.edits().containsKey(name)) {
                holders.add("the forwarded edits of store " + name);
            } else if (mayBeUpstream && other.kind().pendingWork().isPresent() && hasRows(other)) {
                holders.add("the waiting records of store " + name);
            }
        }
        return holders;
    }

    /** A store that feeds another passes its inputs on to it. Empty sets are unknown. */
    private static boolean mayComeFrom(StateDescription store, Set<String> origins) {
        Set<String> own = InputReaders.notedIn(store).keySet();
        return own.isEmpty() || origins.isEmpty() || !Collections.disjoint(own, origins);
    }

    private static Set<String> inputsOf(StateDescription store) {
        return store.partitioning()
                .map(Partitioning::keyedBy)
                .orElse(store.inputs().keySet());
    }

    private static boolean hasRows(StoreImage store) {
        var found = new AtomicBoolean();
        store.forEachRow((row, _) ->
                found.set(found.get() || !store.format().valuesOf(row).isEmpty()));
        return found.get();
    }
}
