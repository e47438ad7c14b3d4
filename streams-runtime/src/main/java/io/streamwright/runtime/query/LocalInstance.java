package io.streamwright.runtime.query;

import io.streamwright.StreamsMetadata;
import io.streamwright.state.HostInfo;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** A snapshot of one instance's host, stores and input partitions. */
record LocalInstance(
        HostInfo hostInfo,
        Set<String> stateStoreNames,
        Set<TopicPartition> topicPartitions,
        Set<String> standbyStateStoreNames,
        Set<TopicPartition> standbyTopicPartitions)
        implements StreamsMetadata {
    LocalInstance {
        stateStoreNames = Set.copyOf(stateStoreNames);
        topicPartitions = Set.copyOf(topicPartitions);
        standbyStateStoreNames = Set.copyOf(standbyStateStoreNames);
        standbyTopicPartitions = Set.copyOf(standbyTopicPartitions);
    }

    @Override
    public String host() {
        return hostInfo.host();
    }

    @Override
    public int port() {
        return hostInfo.port();
    }
}
