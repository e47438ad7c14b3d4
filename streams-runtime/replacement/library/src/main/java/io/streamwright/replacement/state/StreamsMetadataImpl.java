package io.streamwright.replacement.state;

import io.streamwright.StreamsMetadata;
import io.streamwright.state.HostInfo;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** An instance's metadata for tests to create, such as those of a query router. The engine does not use it. */
public record StreamsMetadataImpl(
        HostInfo hostInfo,
        Set<String> stateStoreNames,
        Set<TopicPartition> topicPartitions,
        Set<String> standbyStateStoreNames,
        Set<TopicPartition> standbyTopicPartitions)
        implements StreamsMetadata {

    @Override
    public String host() {
        return hostInfo.host();
    }

    @Override
    public int port() {
        return hostInfo.port();
    }
}
