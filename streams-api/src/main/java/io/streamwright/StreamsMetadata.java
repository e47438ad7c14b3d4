package io.streamwright;

import io.streamwright.state.HostInfo;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The endpoint, stores and partitions of one application instance. Immutable. */
public interface StreamsMetadata {

    /**
     * Returns the instance's query endpoint; {@link HostInfo#unavailable()} if it has not set {@code
     * application.server}.
     */
    HostInfo hostInfo();

    /** Returns the names of the stores of its tasks. */
    Set<String> stateStoreNames();

    /** Returns the partitions that its tasks read. */
    Set<TopicPartition> topicPartitions();

    /** Returns the input partitions of its standby tasks. */
    Set<TopicPartition> standbyTopicPartitions();

    /** Returns the names of its standby stores. */
    Set<String> standbyStateStoreNames();

    /** Returns the host of {@link #hostInfo()}. */
    String host();

    /** Returns the port of {@link #hostInfo()}. */
    int port();

    @Override
    boolean equals(@Nullable Object o);

    @Override
    int hashCode();
}
