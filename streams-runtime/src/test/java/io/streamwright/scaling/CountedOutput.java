package io.streamwright.scaling;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;

/**
 * Derives from the committed output of a {@link CountingApplication} which instance runs which task,
 * for how long each task had input and committed nothing, and whether every record was counted once.
 *
 * <p>Thread-safe.
 */
final class CountedOutput {
    private final Map<Integer, String> owners = new HashMap<>();
    private final Map<Integer, Long> lastOutputMs = new HashMap<>();
    private final Map<Integer, Long> commits = new HashMap<>();
    private final Map<String, Long> counts = new HashMap<>();
    private final List<String> mistakes = new ArrayList<>();
    private final List<Wait> waits = new ArrayList<>();

    void add(ConsumerRecords<byte[], byte[]> records) {
        long nowMs = System.currentTimeMillis();
        records.forEach(record -> note(record, nowMs));
    }

    /** A record is dated when its input was written. */
    private synchronized void note(ConsumerRecord<byte[], byte[]> record, long nowMs) {
        String key = new String(record.key(), UTF_8);
        String[] value = new String(record.value(), UTF_8).split(" ", -1);
        long count = Long.parseLong(value[1]);
        long expected = counts.getOrDefault(key, 0L) + 1;
        if (count != expected) {
            mistakes.add(key + " has " + count + " instead of " + expected + ", from " + value[0]);
        }
        counts.put(key, count);
        int task = record.partition();
        owners.put(task, value[0]);
        long sinceMs = Math.max(record.timestamp(), lastOutputMs.getOrDefault(task, 0L));
        Long before = lastOutputMs.put(task, nowMs);
        if (before == null || before != nowMs) {
            waits.add(new Wait(task, value[0], sinceMs, nowMs));
            commits.merge(task, 1L, Long::sum);
        }
    }

    /** Returns which instance has made the last output of each task. */
    synchronized Map<Integer, String> owners() {
        return Map.copyOf(owners);
    }

    /** Returns how often something new of each task was seen. */
    synchronized Map<Integer, Long> commits() {
        return Map.copyOf(commits);
    }

    /** Returns how often each key was counted. */
    synchronized Map<String, Long> counts() {
        return Map.copyOf(counts);
    }

    /** Returns what was counted twice or not at all. */
    synchronized List<String> mistakes() {
        return List.copyOf(mistakes);
    }

    /** Returns the times in which tasks had input and committed nothing, in their order. */
    synchronized List<Wait> waits() {
        return List.copyOf(waits);
    }

    /**
     * A time between two commits of a task, without that in which it had nothing to do.
     *
     * @param task its partition
     * @param instance has made the second commit
     */
    record Wait(int task, String instance, long fromMs, long toMs) {
        long ms() {
            return toMs - fromMs;
        }
    }
}
