package io.streamwright.store;

import io.streamwright.state.StoreBuilder;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The definition of one store of a task.
 *
 * @param changelog the partition that the store is restored from; empty if logging is disabled
 * @param writesChangelog whether changes are written to the changelog; false if it is a source topic of the task, which
 *     already holds them
 */
public record TaskStore(StoreBuilder<?> builder, Optional<TopicPartition> changelog, boolean writesChangelog) {
    public TaskStore {
        if (writesChangelog && changelog.isEmpty()) {
            throw new IllegalArgumentException("store " + builder.name() + " has no changelog to write to");
        }
    }

    /** Returns the store's name. */
    public String name() {
        return builder.name();
    }
}
