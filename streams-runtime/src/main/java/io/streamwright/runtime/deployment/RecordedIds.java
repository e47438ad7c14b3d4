package io.streamwright.runtime.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskLayout;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogErrors;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Nonces;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ids that an application gives the topics of its tasks on a service without topic ids.
 *
 * <p><b>Invariant:</b> an id does not outlast its topic. The ids are in the {@link DeploymentTopic}, from which every reset and
 * restore removes them, and savepoints do not copy them. A start removes the id of a missing topic before it creates that topic.
 *
 * <p>The key of a record is {@value #KEY_PREFIX} and the topic, and its value the lower half of the id, in decimal. Earlier releases
 * ignore such a record with a warning.
 */
public final class RecordedIds {
    private static final Logger LOG = LoggerFactory.getLogger(RecordedIds.class);
    private static final String KEY_PREFIX = "id of ";

    private final LogClient log;
    private final String applicationId;
    private final TopicPartition partition;

    public RecordedIds(LogClient log, String applicationId) {
        this.log = log;
        this.applicationId = applicationId;
        this.partition = new TopicPartition(DeploymentTopic.nameFor(applicationId), 0);
    }

    /** Returns whether a record of the deployment topic is about an id. */
    static boolean includes(LogRecord record) {
        byte[] key = record.key();
        return key != null && new String(key, UTF_8).startsWith(KEY_PREFIX);
    }

    /** Returns the ids by topic. The id of any other topic is unknown, as are all if the ACLs hide them. */
    public Map<String, Uuid> read() {
        try {
            return scan();
        } catch (KafkaException failure) {
            if (!LogErrors.isDenied(failure)) {
                throw failure;
            }
            LOG.debug("the ids in topic {} are unknown", partition.topic(), failure);
            return Map.of();
        }
    }

    /**
     * Returns the id of a topic as text, which is empty if it has none.
     *
     * @throws org.apache.kafka.common.errors.TopicAuthorizationException if the ACLs hide that
     */
    public String textOf(String topic) {
        Uuid id = log.topics().describe(partition.topic()).isPresent() ? scan().get(topic) : null;
        return id == null ? "" : id.toString();
    }

    private Map<String, Uuid> scan() {
        Map<String, Uuid> ids = new HashMap<>();
        new DeploymentTopic(log, applicationId, Clock.system()).forEach(record -> {
            if (includes(record)) {
                String topic = new String(requireNonNull(record.key()), UTF_8).substring(KEY_PREFIX.length());
                byte[] value = record.value();
                Long bits = value == null ? null : Longs.tryParse(new String(value, UTF_8));
                if (bits == null) {
                    ids.remove(topic);
                } else {
                    ids.put(topic, SubstituteId.RECORDED.withLowerHalf(bits));
                }
            }
        });
        return ids;
    }

    /**
     * Runs the creation of the internal topics, and gives an id to each topic of the tasks if the service does not. May be
     * repeated after a retriable error.
     */
    public void assignAround(Runnable creation, TaskLayout layout, StreamsConfig config, Clock clock) {
        Set<String> topics = new TreeSet<>(layout.inputPartitions(any -> true).keySet());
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
            if (!scan().keySet().containsAll(topics)) {
                new DeploymentTopic(log, applicationId, clock).createIfMissing(config);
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
                    partition.topic(),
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

    /** All instances use one transactional id, and read after fencing, so none overwrites the ids of another. */
    private void update(Set<String> topics, Clock clock) {
        var deployment = new DeploymentTopic(log, applicationId, clock);
        try {
            try (TransactionalWriter writer = deployment.openWriter()) {
                Map<String, Uuid> ids = scan();
                Set<String> existing = log.topics().names();
                writer.begin();
                for (String topic : topics) {
                    if (existing.contains(topic) != ids.containsKey(topic)) {
                        byte[] value = existing.contains(topic)
                                ? Long.toString(Nonces.next()).getBytes(UTF_8)
                                : null;
                        writer.append(
                                partition,
                                clock.nowMs(),
                                (KEY_PREFIX + topic).getBytes(UTF_8),
                                value,
                                LogRecord.NO_HEADERS);
                    }
                }
                PartitionLookups.resultOf(writer.commit());
            }
            deployment.openWriter().close(); // waits until readers see the commit
        } catch (KafkaException failure) {
            throw deployment.writeFailure(failure);
        }
    }
}
