package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogErrors;
import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ids that an application gives the topics of its tasks on a service without topic ids.
 *
 * <p><b>Invariant:</b> an id does not outlast its topic. The ids are in the {@link DeploymentTopic}, from which every reset and
 * restore removes them, and savepoints do not copy them. A start removes the id of a missing topic before it creates that topic.
 */
public final class RecordedIds {
    private static final Logger LOG = LoggerFactory.getLogger(RecordedIds.class);

    private final EngineLog log;
    private final DeploymentTopic deployment;

    public RecordedIds(EngineLog log, String applicationId) {
        this.log = log;
        this.deployment = new DeploymentTopic(log, applicationId);
    }

    /** Returns the ids by topic. The id of any other topic is unknown, as are all if the ACLs hide them. */
    public Map<String, Uuid> read() {
        try {
            return recorded();
        } catch (KafkaException failure) {
            if (!LogErrors.isDenied(failure)) {
                throw failure;
            }
            LOG.debug("the ids in topic {} are unknown", deployment.name(), failure);
            return Map.of();
        }
    }

    /**
     * Returns the id of a topic as text, which is empty if it has none.
     *
     * @throws org.apache.kafka.common.errors.TopicAuthorizationException if the ACLs hide that
     */
    public String textOf(String topic) {
        Uuid id = log.topics().describe(deployment.name()).isPresent()
                ? recorded().get(topic)
                : null;
        return id == null ? "" : id.toString();
    }

    private Map<String, Uuid> recorded() {
        return deployment.read().deployment().topicIds();
    }

    /**
     * Runs the creation of the internal topics, and gives an id to each topic of the tasks if the service does not. May be
     * repeated after a retriable error.
     */
    public void assignAround(Runnable creation, TaskLayout layout, StreamsConfig config, Clock clock) {
        Set<String> topics = new TreeSet<>(layout.inputPartitions(_ -> true).keySet());
        layout.internalTopics().forEach(topic -> topics.add(topic.name()));
        if (serviceHasIds(topics)) {
            creation.run();
            return;
        }
        if (!outdated(read(), topics).isEmpty()) {
            update(topics, clock);
        }
        creation.run();
        try {
            if (!recorded().keySet().containsAll(topics)) {
                deployment.createIfMissing(config.topicSettings());
                update(topics, clock);
            }
        } catch (KafkaException failure) {
            if (!LogErrors.isDenied(failure)) {
                throw failure;
            }
            LOG.warn(
                    "local state is rebuilt at each start and snapshots are off, because the brokers have no topic ids."
                            + " To avoid that, create topic {} with 1 partition and cleanup.policy=compact, and allow"
                            + " READ and WRITE on it: {}",
                    deployment.name(),
                    failure.toString());
        }
    }

    private boolean serviceHasIds(Set<String> topics) {
        Set<String> existing = Sets.intersection(topics, log.topics().names());
        return existing.isEmpty()
                || log.topics().topicIds(existing).values().stream().anyMatch(id -> !id.equals(Uuid.ZERO_UUID));
    }

    /** The topics are listed after the ids were read, so one that another instance has just created does not count. */
    private Set<String> outdated(Map<String, Uuid> ids, Set<String> topics) {
        return Sets.difference(
                Sets.intersection(topics, ids.keySet()), log.topics().names());
    }

    private void update(Set<String> topics, Clock clock) {
        // The instance has not joined yet. If the members can read the conversion, they are about to write it.
        if (deployment.read().awaitsConversion() && log.topics().hasMembers(deployment.applicationId())) {
            throw new TimeoutException(deployment.explainPendingConversion());
        }
        var writer = new DeploymentWriter(deployment, clock);
        writer.update(recorded -> recorded.withIdsFor(topics, log.topics().names()));
        writer.fence(); // waits until readers see the commit
    }
}
