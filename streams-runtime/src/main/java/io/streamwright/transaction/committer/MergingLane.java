package io.streamwright.transaction.committer;

import java.util.ArrayList;
import java.util.List;

/** A lane that sends all its commits in one transaction, as far as a committer can append them well within the timeout. */
class MergingLane extends Lane {
    private final AppendCost cost;
    private final long bundleNanos;

    MergingLane(AppendCost cost, long bundleNanos) {
        this.cost = cost;
        this.bundleNanos = bundleNanos;
    }

    @Override
    List<TaskCommit> next(long nowMs) {
        List<TaskCommit> commits = new ArrayList<>();
        List<TaskCommit> rest = new ArrayList<>();
        long records = 0;
        for (TaskCommit commit : removeAll()) {
            if (rest.isEmpty()
                    && (records == 0 || cost.cautiousNanosOf(records + commit.records.count) <= bundleNanos)) {
                commits.add(commit);
                records += commit.records.count;
            } else {
                rest.add(commit);
            }
        }
        if (!rest.isEmpty()) {
            waiting.add(rest);
        }
        return commits;
    }
}
