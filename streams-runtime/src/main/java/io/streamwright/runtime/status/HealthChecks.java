package io.streamwright.runtime.status;

import io.streamwright.runtime.ErrorEvent;
import io.streamwright.runtime.InstanceStatus.Health;
import io.streamwright.runtime.TaskReport;
import io.streamwright.runtime.TaskReport.Restore;
import java.util.List;
import java.util.Optional;

/** Decides whether an instance is alive and ready. The reasons are served without a token, so they quote no error. */
final class HealthChecks {

    private static final int FAILED_SINK_ATTEMPTS = 5;

    private HealthChecks() {}

    /** Passes unless the application has failed or a thread hangs: a restart cures neither a restore nor an outage. */
    static Health liveness(String state, boolean hasFailed, StatusBoard board) {
        return hasFailed
                ? new Health(false, "The application has failed; its state is " + state + ".")
                : hang(board).orElseGet(() -> new Health(true, "The state is " + state + "."));
    }

    private static Optional<Health> hang(StatusBoard board) {
        return board.hungWorkers().finding().map(finding -> new Health(false, finding));
    }

    /** A deadlock or a lost connection passes within an attempt or two. */
    private static boolean isLastingSinkError(ErrorEvent error) {
        return error.outcome() == ErrorEvent.Outcome.RETRYING
                && error.location().equals("sink")
                && error.attempt() >= FAILED_SINK_ATTEMPTS;
    }

    /** Checks an application that is running or rebalancing. */
    static Health readiness(boolean isRebalancing, StatusBoard board, Observation seen, List<TaskReport> tasks) {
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
        if (seen.outageMs().isPresent()) {
            return new Health(
                    false,
                    "At least one broker has not responded for "
                            + Wording.duration(seen.outageMs().getAsLong()) + ".");
        }
        Optional<String> skippedMarker = board.markers().finding();
        if (skippedMarker.isPresent()) {
            return new Health(false, skippedMarker.get());
        }
        if (seen.errors().stream().anyMatch(HealthChecks::isLastingSinkError)) {
            return new Health(false, "A transactional sink, such as a database, keeps failing.");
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
                : new Health(true, "Running " + Wording.count(tasks.size(), "task") + ".");
    }
}
