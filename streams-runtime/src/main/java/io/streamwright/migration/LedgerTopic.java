package io.streamwright.migration;

import static java.util.Objects.requireNonNull;

import io.streamwright.assign.Subscription;
import io.streamwright.log.client.LogAdmin;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** The topic that lists the records that earlier releases have replayed. Release 43e9629b also kept its history there. */
public final class LedgerTopic {
    /** The end offset of a topic that the ACLs hide. */
    public static final long HIDDEN = -1;

    private LedgerTopic() {}

    public static TopicPartition of(String applicationId) {
        return new TopicPartition(applicationId + Subscription.REPLAY_TOPIC_SUFFIX, 0);
    }

    /** Returns the applications whose ledgers the ACLs show. */
    public static List<String> applicationIds(LogAdmin topics) {
        return topics.names().stream()
                .filter(name -> name.endsWith(Subscription.REPLAY_TOPIC_SUFFIX))
                .map(name -> name.substring(0, name.length() - Subscription.REPLAY_TOPIC_SUFFIX.length()))
                .sorted()
                .toList();
    }

    /** Returns the offset behind the last committed entry; 0 if there is no such topic, or the ACLs hide it. */
    public static long endOffset(LogAdmin topics, String applicationId) {
        return Math.max(0, offset(topics, of(applicationId), topics::stableOffsets));
    }

    /**
     * Returns an offset behind all entries, also one that a tool has just committed and whose marker is not written yet; {@link
     * #HIDDEN} if the ACLs do not tell.
     */
    public static long highWatermark(LogAdmin topics, String applicationId) {
        return offset(topics, of(applicationId), topics::endOffsets);
    }

    public static long offset(
            LogAdmin topics,
            TopicPartition partition,
            Function<Set<TopicPartition>, Map<TopicPartition, Long>> offsets) {
        try {
            return topics.partitionCounts(Set.of(partition.topic())).isEmpty()
                    ? 0
                    : requireNonNull(offsets.apply(Set.of(partition)).get(partition));
        } catch (TopicAuthorizationException refused) {
            return HIDDEN;
        }
    }
}
