package io.streamwright.runtime.status;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.task.TaskStatus;
import io.streamwright.transaction.TransactionCounters;
import java.util.HashMap;
import java.util.Map;

/**
 * The sums of the counts in several tasks' {@link TaskStatus}.
 *
 * @param errors the transaction errors by category; categories without errors are absent
 */
public record Totals(long records, long dropped, long commits, long aborts, Map<ErrorCategory, Long> errors) {
    static final Totals NONE = new Totals(0, 0, 0, 0, Map.of());

    public Totals {
        errors = Map.copyOf(errors);
    }

    Totals plus(TaskStatus task) {
        TransactionCounters transactions = task.transactions();
        Map<ErrorCategory, Long> all = new HashMap<>(errors);
        transactions.errors().forEach((category, count) -> all.merge(category, count, Long::sum));
        return new Totals(
                records + task.records(),
                dropped + task.dropped(),
                commits + transactions.commits(),
                aborts + transactions.aborts(),
                all);
    }
}
