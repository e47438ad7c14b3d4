package io.streamwright.testing;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * One invocation of a log call, to be matched against faults.
 *
 * @param transactionalId null unless the call belongs to a writer
 * @param byRecord the faults whose record filter matches the appended record or, for later calls, any record of the
 *     transaction
 */
record MadeCall(LogCall kind, @Nullable String transactionalId, Set<String> topics, Set<Fault> byRecord) {

    MadeCall {
        topics = Set.copyOf(topics);
        byRecord = Set.copyOf(byRecord);
    }

    static MadeCall of(LogCall kind) {
        return onTopics(kind, List.of());
    }

    static MadeCall onTopics(LogCall kind, Collection<String> topics) {
        return new MadeCall(kind, null, Set.copyOf(topics), Set.of());
    }

    static MadeCall onPartitions(LogCall kind, Collection<TopicPartition> partitions) {
        return onTopics(kind, topicsOf(partitions));
    }

    static MadeCall ofWriter(LogCall kind, String transactionalId) {
        return new MadeCall(kind, transactionalId, Set.of(), Set.of());
    }

    static List<String> topicsOf(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).distinct().toList();
    }
}
