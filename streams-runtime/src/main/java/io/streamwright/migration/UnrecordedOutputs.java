package io.streamwright.migration;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.Deployment;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import io.streamwright.control.TableOutput;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Infers what the outputs of tables have received, if the record does not describe them. Earlier releases recorded only which topics a store
 * reaches, and Kafka Streams nothing.
 *
 * @param next the state of the starting topology
 * @param storesBefore gives the stores from which a recorded one is known to derive
 */
public record UnrecordedOutputs(Deployment before, RecordedState next, Function<String, Set<String>> storesBefore) {
    /** The past of an output. */
    public sealed interface Past {
        /** It is certainly new. */
        record None() implements Past {}

        /** It has received the rows of this table. */
        record Known(TableOutput output) implements Past {}

        /** It has had the same stores, and nothing tells which operators. */
        record Untold() implements Past {}

        /** It has had other stores, which cannot be paired with the present ones. */
        record Replaced() implements Past {}
    }

    /**
     * Returns the past of an output, given its present description.
     *
     * @param isNamed whether the topology names its topic
     */
    public Past of(String name, TableOutput now, boolean isNamed, BooleanSupplier hasConsumedInput) {
        if (isNamed
                && before.topics()
                        .filter(topics ->
                                topics.isComplete() && !topics.outputs().contains(name))
                        .isPresent()
                && before.descriptions().values().stream()
                        .noneMatch(store -> store.outputs().contains(name))) {
            return new Past.None();
        }
        Map<String, StateDescription> inUse = before.state().storesInUse();
        Map<String, StateDescription> writers =
                Maps.filterValues(inUse, store -> store.outputs().contains(name));
        Set<String> removed = new TreeSet<>(
                Sets.difference(writers.keySet(), next.storesInUse().keySet()));
        Set<String> added = Sets.difference(now.stores(), inUse.keySet());
        if (removed.isEmpty() || added.isEmpty()) {
            // A restore under a new id leaves no outputs recorded either, but has named those of its stores.
            boolean isUntold =
                    writers.isEmpty() ? hasConsumedInput.getAsBoolean() : OlderState.areUntraced(writers.values());
            return isUntold ? new Past.Untold() : new Past.Known(now);
        }
        writers.keySet().forEach(store -> removed.removeAll(storesBefore.apply(store)));
        return removed.size() == 1 && added.size() == 1
                ? new Past.Known(now.withStores(Sets.union(Sets.difference(now.stores(), added), removed)))
                : new Past.Replaced();
    }
}
