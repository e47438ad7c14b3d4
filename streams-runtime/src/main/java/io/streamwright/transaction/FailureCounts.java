package io.streamwright.transaction;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.errors.ErrorCategory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Counts a task's transaction errors by category, which gives the attempt that the handler sees.
 *
 * <p><b>Rule: only progress restarts a count.</b> For the task, that is a commit. A failing record keeps its own count, since
 * the commits of other records bring it no further: they come before it when a transaction is halved, or while its call runs.
 *
 * <p>Confined to the task's worker. Times are milliseconds of a monotonic clock.
 */
final class FailureCounts {
    /** Ids are not reused, so a record that has passed need not be removed at once. */
    private static final int MAX_SUSPECTS = 1_024;

    private final Multiset<ErrorCategory> sinceCommit = EnumMultiset.create(ErrorCategory.class);

    /** In the order of their last failures. */
    private final Map<Object, Suspect> suspects = new LinkedHashMap<>();

    private int logAbortsSinceCommit;
    private long lastOtherCategoryMs = Long.MIN_VALUE;

    /** Counts an error, and returns its attempt. */
    int add(ErrorCategory category, boolean isOfLog, Optional<Object> suspect, long nowMs) {
        if (category != ErrorCategory.ABORTABLE) {
            lastOtherCategoryMs = nowMs;
        } else if (isOfLog) {
            logAbortsSinceCommit++;
        }
        int ofTask = sinceCommit.add(category, 1) + 1;
        return Math.max(
                ofTask,
                suspect.map(id -> touch(id, nowMs).failures.add(category, 1) + 1)
                        .orElse(0));
    }

    private Suspect touch(Object id, long nowMs) {
        Suspect known = suspects.remove(id);
        Suspect suspect = known != null ? known : new Suspect(EnumMultiset.create(ErrorCategory.class), nowMs);
        suspects.put(id, suspect);
        if (suspects.size() > MAX_SUSPECTS) {
            suspects.remove(suspects.keySet().iterator().next());
        }
        return suspect;
    }

    /** Returns the number of errors of all categories since the last commit. */
    int sinceCommit() {
        return sinceCommit.size();
    }

    /** Returns how many aborts a record may have caused. One that the log refuses alone was in each commit since the last. */
    int abortsOf(Object id, boolean isOfLog) {
        Suspect suspect = suspects.get(id);
        return Math.max(
                isOfLog ? logAbortsSinceCommit : 0,
                suspect == null ? 0 : suspect.failures.count(ErrorCategory.ABORTABLE));
    }

    /** Returns for how long a record has kept aborting, with no error of another category in between. */
    long abortingForMs(Object id, long nowMs) {
        Suspect suspect = suspects.get(id);
        return suspect == null ? 0 : nowMs - Math.max(suspect.firstFailureMs, lastOtherCategoryMs);
    }

    /** Makes the next error of a category the first attempt. */
    void restart(ErrorCategory category, Optional<Object> suspect) {
        sinceCommit.setCount(category, 0);
        logAbortsSinceCommit = 0;
        suspect.ifPresent(suspects::remove);
    }

    void committed() {
        sinceCommit.clear();
        logAbortsSinceCommit = 0;
    }

    private record Suspect(Multiset<ErrorCategory> failures, long firstFailureMs) {}
}
