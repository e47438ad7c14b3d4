package io.streamwright.store;

import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreLocation;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;

/**
 * The definition of one store of a task.
 *
 * @param changelog the partition that the store is restored from; empty if logging is disabled
 * @param writesChangelog whether changes are written to the changelog; false if it is a source topic of the task, which
 *     already holds them
 * @param extraRetentionMs for how much stream time the changelog keeps the records of expired windows
 * @param serdeTopic the topic name that the serdes get; empty for the name that a changelog of its own would have
 */
public record TaskStore(
        StoreBuilder<?> builder,
        Optional<TopicPartition> changelog,
        boolean writesChangelog,
        long extraRetentionMs,
        Optional<String> serdeTopic) {
    public TaskStore {
        if (writesChangelog && changelog.isEmpty()) {
            throw new IllegalArgumentException("store " + builder.name() + " has no changelog to write to");
        }
    }

    /** Defines a store whose serdes get the name of its changelog. */
    public TaskStore(
            StoreBuilder<?> builder,
            Optional<TopicPartition> changelog,
            boolean writesChangelog,
            long extraRetentionMs) {
        this(builder, changelog, writesChangelog, extraRetentionMs, changelog.map(TopicPartition::topic));
    }

    /** Defines a store whose changelog records expire with their windows. */
    public TaskStore(StoreBuilder<?> builder, Optional<TopicPartition> changelog, boolean writesChangelog) {
        this(builder, changelog, writesChangelog, 0);
    }

    /** Defines a store of bytes that the engine keeps beside one of the topology. It needs a disk only if that one does. */
    static TaskStore beside(StoreBuilder<?> owner, String name, String changelog, int partition) {
        boolean isInMemory = owner instanceof SpecifiedStoreBuilder<?> builder
                && builder.spec().location().equals(Optional.of(StoreLocation.IN_MEMORY));
        return new TaskStore(
                Stores.keyValueStoreBuilder(
                        isInMemory ? Stores.inMemoryKeyValueStore(name) : Stores.persistentKeyValueStore(name),
                        Serdes.Bytes(),
                        Serdes.ByteArray()),
                Optional.of(new TopicPartition(changelog, partition)),
                true);
    }

    /** Returns the store's name. */
    public String name() {
        return builder.name();
    }

    /** Returns whether the user's builder or supplier provides the store. */
    boolean isUserDefined() {
        return isUserDefined(builder);
    }

    public static boolean isUserDefined(StoreBuilder<?> builder) {
        return !(builder instanceof SpecifiedStoreBuilder<?> specified)
                || specified.spec().location().isEmpty();
    }
}
