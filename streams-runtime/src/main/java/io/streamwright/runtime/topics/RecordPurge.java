package io.streamwright.runtime.topics;

import io.streamwright.log.client.LogAdmin;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically deletes the records of internal topics that no task needs again: consumed ones of repartition topics, and
 * those of expired windows in changelogs. One request serves all tasks of an instance, and names only the partitions
 * whose offsets have advanced.
 *
 * <p>Thread-safe. The lock is never held during a call to the log.
 */
public final class RecordPurge {
    private static final Logger LOG = LoggerFactory.getLogger(RecordPurge.class);
    private static final long WARNING_INTERVAL_MS = 3_600_000;

    private final LogAdmin topics;
    private final Executor calls;
    private final Set<String> repartitionTopics;
    private final Set<String> changelogs = new HashSet<>();
    private final long intervalMs;
    private final Map<TopicPartition, Long> noted = new HashMap<>();
    private final Map<TopicPartition, Long> purged = new HashMap<>();

    private long intervalStartMs;
    private boolean inFlight;
    /** Spaces repeated warnings, for example about a missing ACL. */
    private long nextWarningMs = Long.MIN_VALUE;

    /**
     * Creates a purger, whose first interval begins at {@code nowMs}.
     *
     * @param calls runs the blocking delete requests
     * @param intervalMs the minimum time between purges
     */
    public RecordPurge(LogAdmin topics, Executor calls, Set<String> repartitionTopics, long intervalMs, long nowMs) {
        this.topics = topics;
        this.calls = calls;
        this.repartitionTopics = repartitionTopics;
        this.intervalMs = intervalMs;
        this.intervalStartMs = nowMs;
    }

    /** Allows the purge of changelogs, as {@link WindowChangelogs} has chosen them. */
    public synchronized void addChangelogs(Set<String> names) {
        changelogs.addAll(names);
    }

    /** Notes the offsets below which a task needs no input again. */
    public synchronized void noteConsumed(Map<TopicPartition, Long> offsets) {
        note(offsets, repartitionTopics);
    }

    /** Notes the offsets before which a task's changelogs hold only expired windows. */
    public synchronized void noteExpired(Map<TopicPartition, Long> offsets) {
        note(offsets, changelogs);
    }

    private void note(Map<TopicPartition, Long> offsets, Set<String> allowed) {
        offsets.forEach((partition, offset) -> {
            if (allowed.contains(partition.topic())) {
                noted.put(partition, offset);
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
        Map<TopicPartition, Long> due = new HashMap<>(noted);
        due.entrySet().removeIf(offset -> offset.getValue().equals(purged.getOrDefault(offset.getKey(), 0L)));
        noted.clear(); // tasks that are still here note their offsets again
        inFlight = !due.isEmpty();
        return Collections.unmodifiableMap(due);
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
        nextWarningMs = Long.MIN_VALUE;
    }

    private synchronized void failed(KafkaException cause) {
        if (intervalStartMs >= nextWarningMs) {
            nextWarningMs = intervalStartMs + WARNING_INTERVAL_MS;
            LOG.warn(
                    "cannot purge the internal topics, which grow meanwhile. Retries every {} ms, and warns every hour: {}",
                    intervalMs,
                    cause.toString());
        }
    }

    private synchronized void ended() {
        inFlight = false;
    }
}
