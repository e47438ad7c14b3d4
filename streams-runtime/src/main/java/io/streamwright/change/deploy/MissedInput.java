package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.StateDescription;
import io.streamwright.topology.Flow;
import io.streamwright.topology.StoreNode;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds out whether a store's input was processed while the topology lacked the store. The record of an orphaned store notes
 * the sum of each input's committed offsets.
 */
record MissedInput(Declaration declared, LogFacts facts) {

    StateDescription orphan(StateDescription store) {
        return store.isOrphaned()
                ? store
                : store.orphaned().noting(notes -> notes.withStoppedAt(Maps.toMap(inputsOf(store), this::positionOf)));
    }

    /** Returns why an orphaned store cannot return as it is, with a remedy; empty if it can. */
    Optional<String> conflict(String name, StateDescription orphan) {
        StoreNode store = Objects.requireNonNull(declared.topology().stores().get(name));
        // Records that only wait in a store do not become outdated.
        if (!store.hasOwnChangelog() || store.role().kind().pendingWork().isPresent() || orphan.isOfStreamJoin()) {
            return Optional.empty();
        }
        String remedy = store.content().tableTopic().isPresent()
                ? "To get them, "
                        + Advice.forSourceTable(
                                declared, declared.topology().tables().ofStore(name))
                : "Rename it so that it starts empty, or restore a savepoint from before it was removed";
        return Sets.intersection(inputsOf(orphan), topicsReaching(store)).stream()
                .filter(topic -> wasRead(topic, orphan))
                .findFirst()
                .map(topic -> "it is used again, but lacks the records of topic " + topic
                        + " that were processed without it. " + remedy);
    }

    private boolean wasRead(String topic, StateDescription orphan) {
        return orphan.notes()
                .stoppedAt()
                .map(positions -> !Objects.equals(positions.get(topic), positionOf(topic)))
                // Without its offsets, any store that went on reading the topic counts.
                .orElseGet(() -> facts.recorded().storesInUse().values().stream()
                        .anyMatch(other -> other.sources().contains(topic)));
    }

    /** Leaves out the inputs of the joins that only look a table up. */
    private Set<String> topicsReaching(StoreNode store) {
        Set<String> writers = declared.topology()
                .tables()
                .ofStore(store.name())
                .map(table -> Set.of(table.node()))
                .orElse(store.processors());
        Set<String> nodes = new Flow(declared.topology()).to(writers);
        return declared.layout().tasks().stream()
                .flatMap(task -> Maps.filterValues(task.inputs(), nodes::contains).keySet().stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    private static Set<String> inputsOf(StateDescription store) {
        return Sets.union(store.sources(), store.inputs().keySet());
    }

    private long positionOf(String topic) {
        return Maps.filterKeys(facts.committed(), input -> input.topic().equals(topic)).values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }
}
