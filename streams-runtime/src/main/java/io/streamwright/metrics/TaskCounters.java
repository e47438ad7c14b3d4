package io.streamwright.metrics;

import io.streamwright.errors.ErrorCategory;
import java.util.HashMap;
import java.util.Map;

/**
 * A task's totals since it was created.
 *
 * @param processed the records processed, including aborted and reprocessed ones
 * @param dropped the records dropped by operators or exception handlers
 * @param errors the transaction errors by category; categories without errors may be absent
 */
public record TaskCounters(long processed, long dropped, long commits, long aborts, Map<ErrorCategory, Long> errors) {
    public static final TaskCounters NONE = new TaskCounters(0, 0, 0, 0, Map.of());

    public TaskCounters {
        errors = Map.copyOf(errors);
    }

    public TaskCounters plus(TaskCounters other) {
        Map<ErrorCategory, Long> all = new HashMap<>(errors);
        other.errors.forEach((category, count) -> all.merge(category, count, Long::sum));
        return new TaskCounters(
                processed + other.processed,
                dropped + other.dropped,
                commits + other.commits,
                aborts + other.aborts,
                all);
    }

    long errorsOf(ErrorCategory category) {
        return errors.getOrDefault(category, 0L);
    }
}
