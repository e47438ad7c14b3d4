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
record Invocation(LogCall kind, @Nullable String transactionalId, Set<String> topics, Set<Fault> byRecord) {

    Invocation {
        topics = Set.copyOf(topics);
        byRecord = Set.copyOf(byRecord);
    }

    static Invocation of(LogCall kind) {
        return onTopics(kind, List.of());
    }

    static Invocation onTopics(LogCall kind, Collection<String> topics) {
        return new Invocation(kind, null, Set.copyOf(topics), Set.of());
    }

    static Invocation onPartitions(LogCall kind, Collection<TopicPartition> partitions) {
        return onTopics(kind, topicsOf(partitions));
    }

    static Invocation ofWriter(LogCall kind, String transactionalId) {
        return new Invocation(kind, transactionalId, Set.of(), Set.of());
    }

    static List<String> topicsOf(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).distinct().toList();
    }
}
