package io.streamwright.store.committed;

import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes a store to its storage, which validates existing state against the description.
 *
 * @param changelog the partition that the store is restored from; empty if logging is disabled
 * @param hasOwnChangelog whether the store writes that changelog, rather than using a source topic
 */
public record StoreLayout(
        String name,
        ValueLayout valueLayout,
        Optional<TopicPartition> changelog,
        boolean hasOwnChangelog,
        ConvertibleRows rows) {

    /** Describes a store whose values are never converted. */
    public StoreLayout(
            String name, ValueLayout valueLayout, Optional<TopicPartition> changelog, boolean hasOwnChangelog) {
        this(name, valueLayout, changelog, hasOwnChangelog, _ -> Optional.empty());
    }

    /** Tells a store's rows from its metadata, for a change of the value layout. */
    @FunctionalInterface
    public interface ConvertibleRows {
        /** Returns the range of the rows; empty if they cannot be converted, as when another kind of store wrote them. */
        Optional<KeyRange> in(CommittedStore entries);
    }
}
