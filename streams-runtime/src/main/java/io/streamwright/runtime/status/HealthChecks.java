package io.streamwright.runtime.status;

import io.streamwright.runtime.ApplicationRole;
import io.streamwright.runtime.InstanceStatus.Health;
import io.streamwright.runtime.TaskReport;
import io.streamwright.runtime.TaskReport.Restore;
import java.util.List;
import java.util.Optional;

/** Decides whether an instance is alive and ready. The reasons are served without a token, so they quote no error. */
final class HealthChecks {

    private HealthChecks() {}

    /** Passes unless the application has failed or a thread hangs: a restart cures neither a restore nor an outage. */
    static Health liveness(String state, boolean hasFailed, StatusBoard board) {
        return hasFailed
                ? new Health(false, "The application has failed; its state is " + state + ".")
                : hang(board).orElseGet(() -> new Health(true, "The state is " + state + roleOf(board) + "."));
    }

    private static String roleOf(StatusBoard board) {
        ApplicationRole role = board.role();
        return role.counterpart().isPresent() ? " (" + role + ")" : "";
    }

    private static String outputsOf(StatusBoard board) {
        int count = board.outdatedOutputs().size();
        return count == 0 ? "" : ", with " + Wording.count(count, "output") + " to mend";
    }

    private static Optional<Health> hang(StatusBoard board) {
        return board.hungWorkers().finding().map(finding -> new Health(false, finding));
    }

    private static String standstill(Observation seen, List<TaskReport> still) {
        TaskReport first = still.getFirst();
        long sinceMs = seen.standstills().getOrDefault(first.id(), seen.nowMs());
        return "Task " + first.id() + " has had work and no commit for " + Wording.duration(seen.nowMs() - sinceMs)
                + " (waiting.for=" + first.waitingFor().kind() + ")"
                + (still.size() > 1 ? ", like " + Wording.count(still.size() - 1L, "other task") : "") + ".";
    }

    /** Checks an application that is running or rebalancing. */
    static Health readiness(boolean isRebalancing, StatusBoard board, Observation seen, List<TaskReport> tasks) {
        Optional<String> retirement = board.retirement();
        if (retirement.isPresent()) {
            return new Health(false, retirement.get());
        }
        Optional<String> startupStep = board.startupStep();
        if (startupStep.isPresent()) {
            return new Health(
                    false, "The application is starting, and waits for the log to " + startupStep.get() + ".");
        }
        Optional<Health> hang = hang(board);
        if (hang.isPresent()) {
            return hang.get();
        }
        if (board.isWithdrawn()) {
            return new Health(
                    false, "This instance cannot reach a broker, and has left its tasks to instances that can.");
        }
        // Commits can go on behind a skipped marker, but nobody can read them.
        Optional<String> skippedMarker = board.markers().finding();
        if (skippedMarker.isPresent()) {
            return new Health(false, skippedMarker.get());
        }
        List<TaskReport> still = tasks.stream()
                .filter(task -> seen.standstills().containsKey(task.id()))
                .toList();
        if (!still.isEmpty()) {
            return new Health(false, standstill(seen, still));
        }
        List<Restore> restores = seen.restores();
        if (!restores.isEmpty()) {
            long left = restores.stream()
                    .mapToLong(restore -> Math.max(0, restore.endOffset() - restore.position()))
                    .sum();
            return new Health(
                    false,
                    "Restoring " + Wording.count(restores.size(), "changelog partition") + ", with "
                            + Wording.count(left, "offset") + " left.");
        }
        return isRebalancing
                ? new Health(false, "The application is rebalancing: it waits for its tasks to be assigned and opened.")
                : new Health(
                        true,
                        "Running " + Wording.count(tasks.size(), "task")
                                + (board.orders().isDrained() ? " of a drained application" : "") + roleOf(board)
                                + outputsOf(board)
                                + ".");
    }
}
