package io.streamwright.runtime.deployment;

import io.streamwright.StreamsConfig;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Clock;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Keeps the id of the {@link LedgerTopic} in the deployment record, since a deleted ledger looks like one that never existed.
 *
 * <p>The first start or replay that sees a ledger records its id. Only a repair, which replaces the whole record, changes it. Without
 * topic ids, the entry says only that a ledger exists.
 */
public final class LedgerId {
    private static final String UNKNOWN = Uuid.ZERO_UUID.toString();

    private LedgerId() {}

    /** Returns a deployment record with the id of the present ledger, unless it has one already. */
    public static Deployment addTo(Deployment recorded, LogTopics topics, String applicationId) {
        return recorded.ledgerId().filter(id -> !id.equals(UNKNOWN)).isPresent()
                ? recorded
                : lookUp(topics, applicationId).map(recorded::withLedgerId).orElse(recorded);
    }

    /** Records the id of the present ledger, unless one is recorded. Creates the deployment topic if necessary. */
    public static void record(LogClient log, StreamsConfig config) {
        String applicationId = config.getString(StreamsConfig.APPLICATION_ID_CONFIG);
        var topic = new DeploymentTopic(log, applicationId, Clock.system());
        Deployment before = topic.read();
        Deployment after = addTo(before, log.topics(), applicationId);
        if (!after.equals(before)) {
            topic.createIfMissing(config);
            topic.settle();
            if (hasChanged(log, applicationId)) {
                throw new TimeoutException("an open transaction was hiding entries of topic " + topic.name());
            }
            topic.write(before, after);
        }
    }

    /** Returns whether the recorded ledger is missing, or is another topic now; false if the ACLs hide that. */
    public static boolean hasChanged(LogClient log, String applicationId) {
        try {
            Optional<String> recorded = DeploymentTopic.of(log, applicationId).ledgerId();
            return recorded.isPresent()
                    && lookUp(log.topics(), applicationId)
                            .filter(id -> mayBeSame(recorded.get(), id))
                            .isEmpty();
        } catch (TopicAuthorizationException hidden) {
            return false;
        }
    }

    private static boolean mayBeSame(String recorded, String present) {
        return recorded.equals(present) || recorded.equals(UNKNOWN) || present.equals(UNKNOWN);
    }

    private static Optional<String> lookUp(LogTopics topics, String applicationId) {
        String ledger = LedgerTopic.of(applicationId).topic();
        if (topics.partitionCounts(Set.of(ledger)).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(topics.topicIds(Set.of(ledger))
                .getOrDefault(ledger, Uuid.ZERO_UUID)
                .toString());
    }
}
