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
        String name, ValueLayout valueLayout, Optional<TopicPartition> changelog, boolean hasOwnChangelog) {}
