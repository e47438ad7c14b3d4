package io.streamwright.change.deploy;

import io.streamwright.change.correct.OutputPath;
import io.streamwright.control.Deployment;
import io.streamwright.control.OutputTopic;
import io.streamwright.control.StateDescription;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.TableOperator;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells what earlier runs have left in outputs and their tables. Used for one check. */
final class OutputHistory {
    private final Blueprint topology;
    private final LogFacts facts;
    private final Deployment before;

    OutputHistory(Blueprint topology, LogFacts facts) {
        this.topology = topology;
        this.facts = facts;
        this.before = facts.image().deployment();
    }

    boolean isRecreated(String name) {
        OutputTopic former = before.outputTopics().get(name);
        return former != null && !former.id().isEmpty() && !former.id().equals(facts.idOf(name));
    }

    boolean hasRecords(String topic) {
        return facts.existing().contains(topic) && facts.hasRecords(topic);
    }

    boolean hasRows(OutputPath path) {
        return hasConsumedInput(path)
                && tablesBefore(path)
                        .anyMatch(table -> table.kind() == TableOperator.Kind.SOURCE
                                || table.store().map(this::wasInUse).orElse(!table.isDerived()));
    }

    boolean hasConsumedInput(OutputPath path) {
        return !Collections.disjoint(
                new Flow(topology).to(Set.of(path.sink())), facts.consumed().keySet());
    }

    Stream<TableOperator> tablesBefore(OutputPath path) {
        return path.streams().stream().flatMap(stream -> topology.tables().before(stream).stream());
    }

    boolean wasInUse(String store) {
        return isInUse(before.descriptions().get(store));
    }

    static boolean isInUse(@Nullable StateDescription store) {
        return store != null && store.isStore() && !store.isOrphaned();
    }
}
