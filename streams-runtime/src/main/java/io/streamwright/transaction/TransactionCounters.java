package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Totals for a task's transactions.
 *
 * @param reinitializations the number of times the task's writer was opened
 * @param errors the log errors by category; categories without errors are absent
 * @param commitMs the summed latency of the commits
 */
public record TransactionCounters(
        long commits,
        long aborts,
        long reinitializations,
        Map<ErrorCategory, Long> errors,
        long commitMs,
        Optional<Commit> lastCommit) {

    public static final TransactionCounters NONE = new TransactionCounters(0, 0, 0, Map.of(), 0, Optional.empty());

    public TransactionCounters {
        errors = Map.copyOf(errors);
    }

    TransactionCounters committed(Commit commit) {
        return new TransactionCounters(
                commits + 1, aborts, reinitializations, errors, commitMs + commit.latencyMs(), Optional.of(commit));
    }

    TransactionCounters aborted() {
        return new TransactionCounters(commits, aborts + 1, reinitializations, errors, commitMs, lastCommit);
    }

    TransactionCounters reinitialized(long times) {
        return new TransactionCounters(commits, aborts, times, errors, commitMs, lastCommit);
    }

    TransactionCounters failed(ErrorCategory category) {
        Map<ErrorCategory, Long> counted = new EnumMap<>(ErrorCategory.class);
        counted.putAll(errors);
        counted.merge(category, 1L, Long::sum);
        return new TransactionCounters(commits, aborts, reinitializations, counted, commitMs, lastCommit);
    }

    /** A commit that completed at the monotonic time {@code atMs}, {@code latencyMs} after it began. */
    public record Commit(long atMs, long latencyMs) {}
}
