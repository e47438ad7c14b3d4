package io.streamwright.runtime.topics;

import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;

import io.streamwright.assign.Subscription;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Nonces;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the retention of new changelogs of windows. <b>It is unlimited only where a deletion of records has
 * worked</b>, and otherwise that of Kafka Streams.
 *
 * <p>Few applications may change a topic's settings later, so the deletion is tried beforehand, on a scratch topic.
 * Confined to one thread.
 *
 * <p>The scratch topic is {@code <application.id>-<number>-streamwright-trial}.
 */
public final class StreamTimeRetention {
    private static final Logger LOG = LoggerFactory.getLogger(StreamTimeRetention.class);
    private static final long LEAST_OF_13_DIGITS = 1_000_000_000_000L;

    private final TopicCreation creation;
    private final LogAdmin topics;
    private final String applicationId;
    private final TopicSpec witness;
    private final Map<Map<String, String>, Boolean> tried = new HashMap<>();

    /**
     * Creates an instance without calling the log.
     *
     * @param witness a topic that the application needs anyway, whose ACLs show whether a scratch topic could be deleted
     */
    public StreamTimeRetention(TopicCreation creation, String applicationId, TopicSpec witness) {
        this.creation = creation;
        this.topics = creation.topics();
        this.applicationId = applicationId;
        this.witness = witness;
    }

    /** Returns the changelog to create: the unlimited one, or else one that keeps its records for {@code finiteMs}. */
    public TopicSpec choose(TopicSpec unlimited, long finiteMs) {
        return !topics.areMadeByOthers() || tried.computeIfAbsent(unlimited.config(), _ -> passesTrial(unlimited))
                ? unlimited
                : finite(unlimited, finiteMs, creation.common());
    }

    /** Returns a changelog with the retention that Kafka Streams would give it under these {@code topic.} settings. */
    public static TopicSpec finite(TopicSpec unlimited, long finiteMs, Map<String, String> common) {
        Map<String, String> settings = new HashMap<>(unlimited.config());
        settings.put(RETENTION_MS_CONFIG, Long.toString(finiteMs));
        settings.replace(RETENTION_BYTES_CONFIG, "-1", common.getOrDefault(RETENTION_BYTES_CONFIG, "-1"));
        return new TopicSpec(unlimited.name(), unlimited.partitions(), settings);
    }

    private boolean passesTrial(TopicSpec unlimited) {
        String scratch = scratchName(applicationId);
        try {
            creation.createIfMissing(witness);
            if (!Refusals.denied(topics, witness.name(), AclOperation.DELETE).isEmpty()) {
                return false;
            }
            creation.create(new TopicSpec(scratch, unlimited.partitions(), unlimited.config()));
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            LOG.info("topic {} gets a finite retention: {}", unlimited.name(), refused.getMessage());
            return false;
        }
        try {
            return refusalOfDeletion(topics, scratch).isEmpty();
        } finally {
            delete(scratch);
        }
    }

    private void delete(String scratch) {
        try {
            topics.delete(scratch);
        } catch (ApiException failure) {
            LOG.warn(
                    "the empty topic {} is no longer needed, but cannot be deleted: {}", scratch, failure.getMessage());
        }
    }

    /** Returns a new name of the form that restores use, so that they clean up after a crash. */
    static String scratchName(String applicationId) {
        return applicationId + "-" + (LEAST_OF_13_DIGITS + Math.floorMod(Nonces.next(), LEAST_OF_13_DIGITS))
                + Subscription.TRIAL_TOPIC_SUFFIX;
    }

    /** Deletes the records before offset 0, which changes nothing, and returns why that failed. */
    static Optional<String> refusalOfDeletion(LogAdmin topics, String topic) {
        try {
            topics.deleteRecordsBefore(Map.of(new TopicPartition(topic, 0), 0L));
            return Optional.empty();
        } catch (TimeoutException noResponse) { // some services do not respond to a request that they lack
            return Optional.of(noResponse.toString());
        } catch (ApiException failure) {
            Refusals.throwIfOutage(failure);
            return Optional.of(failure.toString());
        }
    }
}
