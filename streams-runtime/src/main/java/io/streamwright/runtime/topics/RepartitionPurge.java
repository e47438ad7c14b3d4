package io.streamwright.runtime.topics;

import io.streamwright.log.LogTopics;
import io.streamwright.processor.TaskId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically deletes consumed records from repartition topics, which have no other readers.
 *
 * <p>Confined to the worker, except that the slow delete requests run on an executor and touch only concurrent state.
 */
public final class RepartitionPurge {
    private static final Logger LOG = LoggerFactory.getLogger(RepartitionPurge.class);

    private final LogTopics topics;
    private final Executor calls;
    private final Set<String> repartitionTopics;
    private final long intervalMs;
    private final Map<TaskId, Long> purgedAtMs = new HashMap<>();
    /** Tasks with a purge in flight. The executor removes them. */
    private final Set<TaskId> inFlight = ConcurrentHashMap.newKeySet();
    // Volatile: written by executor threads. Two concurrent failures may both be logged.
    /** Whether the last purge failed. Suppresses repeated warnings, for example about a missing ACL. */
    private volatile boolean failing;

    /**
     * Creates a purger.
     *
     * @param calls runs the blocking delete requests
     * @param intervalMs the minimum time between purges for one task
     */
    public RepartitionPurge(LogTopics topics, Executor calls, Set<String> repartitionTopics, long intervalMs) {
        this.topics = topics;
        this.calls = calls;
        this.repartitionTopics = repartitionTopics;
        this.intervalMs = intervalMs;
    }

    /** Starts a purge up to the task's committed offsets, if one is due and none is in flight. */
    public void note(TaskId task, Supplier<Map<TopicPartition, Long>> committed, long nowMs) {
        if (nowMs - purgedAtMs.computeIfAbsent(task, first -> nowMs) < intervalMs || inFlight.contains(task)) {
            return;
        }
        purgedAtMs.put(task, nowMs);
        Map<TopicPartition, Long> consumed = new HashMap<>(committed.get());
        consumed.keySet().removeIf(partition -> !repartitionTopics.contains(partition.topic()));
        if (!consumed.isEmpty()) {
            inFlight.add(task);
            calls.execute(() -> purge(task, consumed));
        }
    }

    private void purge(TaskId task, Map<TopicPartition, Long> consumed) {
        try {
            topics.deleteRecordsBefore(consumed);
            failing = false;
        } catch (KafkaException e) {
            if (!failing) {
                LOG.warn(
                        "task {} cannot purge its repartition topics, and retries every {} ms without further warnings: {}",
                        task,
                        intervalMs,
                        e.toString());
            }
            failing = true;
        } finally {
            inFlight.remove(task);
        }
    }
}
