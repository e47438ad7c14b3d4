package io.streamwright.runtime.topics;

import io.streamwright.log.LogTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically deletes consumed records from repartition topics, which have no other readers. One request serves all
 * tasks of an instance, and names only the partitions whose committed offsets have advanced.
 *
 * <p>Thread-safe. The lock is never held during a call to the log.
 */
public final class RepartitionPurge {
    private static final Logger LOG = LoggerFactory.getLogger(RepartitionPurge.class);

    private final LogTopics topics;
    private final Executor calls;
    private final Set<String> repartitionTopics;
    private final long intervalMs;
    private final Map<TopicPartition, Long> committed = new HashMap<>();
    private final Map<TopicPartition, Long> purged = new HashMap<>();

    private long intervalStartMs;
    private boolean inFlight;
    /** Whether the last purge failed. Suppresses repeated warnings, for example about a missing ACL. */
    private boolean failing;

    /**
     * Creates a purger, whose first interval begins at {@code nowMs}.
     *
     * @param calls runs the blocking delete requests
     * @param intervalMs the minimum time between purges
     */
    public RepartitionPurge(
            LogTopics topics, Executor calls, Set<String> repartitionTopics, long intervalMs, long nowMs) {
        this.topics = topics;
        this.calls = calls;
        this.repartitionTopics = repartitionTopics;
        this.intervalMs = intervalMs;
        this.intervalStartMs = nowMs;
    }

    /** Notes a task's committed offsets for the next purge. */
    public synchronized void note(Map<TopicPartition, Long> offsets) {
        offsets.forEach((partition, offset) -> {
            if (repartitionTopics.contains(partition.topic())) {
                committed.put(partition, offset);
            }
        });
    }

    /** Starts a purge, if one is due and none is in flight. */
    public void purgeIfDue(long nowMs) {
        Map<TopicPartition, Long> due = takeDue(nowMs);
        if (!due.isEmpty()) {
            calls.execute(() -> purge(due));
        }
    }

    private synchronized Map<TopicPartition, Long> takeDue(long nowMs) {
        if (inFlight || nowMs - intervalStartMs < intervalMs) {
            return Map.of();
        }
        intervalStartMs = nowMs;
        Map<TopicPartition, Long> due = new HashMap<>(committed);
        due.entrySet().removeIf(offset -> offset.getValue().equals(purged.get(offset.getKey())));
        committed.clear(); // tasks that are still here note their offsets again
        inFlight = !due.isEmpty();
        return due;
    }

    private void purge(Map<TopicPartition, Long> offsets) {
        try {
            topics.deleteRecordsBefore(offsets);
            succeeded(offsets);
        } catch (KafkaException e) {
            failed(e);
        } finally {
            ended();
        }
    }

    private synchronized void succeeded(Map<TopicPartition, Long> offsets) {
        purged.putAll(offsets);
        failing = false;
    }

    private synchronized void failed(KafkaException cause) {
        if (!failing) {
            LOG.warn(
                    "cannot purge the repartition topics, and retries every {} ms without further warnings: {}",
                    intervalMs,
                    cause.toString());
        }
        failing = true;
    }

    private synchronized void ended() {
        inFlight = false;
    }
}
