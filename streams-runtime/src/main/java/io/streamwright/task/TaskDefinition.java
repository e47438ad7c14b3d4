package io.streamwright.task;

import io.streamwright.AutoOffsetReset;
import io.streamwright.log.client.TopicSamples;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.store.TaskStore;
import io.streamwright.task.input.GapChecks;
import io.streamwright.topology.SubTopology;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * The sub-topology, input partitions and stores of a task.
 *
 * @param inputs the name of the source node for each input partition
 * @param restoredThrough by store, the processor that reprocesses its records during restoration; other stores are
 *     restored by copying the records
 * @param offsetResets the reset policy for partitions without a committed offset; earliest if absent
 * @param requireNeverCommitted throws for a partition whose committed offset has expired
 * @param samples reads records with which a restore can tell a bad record from an outage
 */
public record TaskDefinition(
        SubTopology subTopology,
        Map<TopicPartition, String> inputs,
        List<TaskStore> stores,
        Map<String, String> restoredThrough,
        GlobalStores globals,
        Map<TopicPartition, AutoOffsetReset> offsetResets,
        Consumer<TopicPartition> requireNeverCommitted,
        TopicSamples samples,
        GapChecks gaps) {
    public TaskDefinition {
        inputs = Collections.unmodifiableMap(new LinkedHashMap<>(inputs));
        stores = List.copyOf(stores);
        restoredThrough = Map.copyOf(restoredThrough);
        offsetResets = Map.copyOf(offsetResets);
    }

    /** The application's global stores, as tasks read them. Thread-safe. */
    @FunctionalInterface
    public interface GlobalStores {

        /** For an application without global stores. */
        GlobalStores NONE = (_, _) -> Optional.empty();

        /**
         * Returns one task's read-only view of a global store's latest committed state.
         *
         * @param reader the reading task's context, which provides the default serdes
         * @return empty if there is no global store of that name
         */
        Optional<StateStore> readOnly(String name, StateStoreContext reader);
    }
}
