package io.streamwright.testing.oracle;

import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.log.simulated.Transaction;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.task.Task;
import io.streamwright.transaction.ErrorListener;
import java.util.HashMap;
import java.util.Map;

/** Checks that a fault costs nothing to the tasks that it does not concern: they get no error, and keep committing. */
final class IsolationAudit {
    static final String NO_ERRORS = "a failure costs no other task anything";
    static final String PROGRESS = "tasks keep committing unless a fault concerns them";

    /** Half of the transaction timeout, so that waiting for that is found. */
    static final long MAX_WAIT_MS = 5_000;

    private final SimulatedApp app;
    private final Exposure exposure;

    /** When each task last committed, or was seen to have nothing to commit. */
    private final Map<TaskId, Long> progressMs = new HashMap<>();

    /** Kept until the step ends, because a task would catch it. */
    private Violation violation;

    private IsolationAudit(SimulatedApp app, Exposure exposure) {
        this.app = app;
        this.exposure = exposure;
    }

    static void watch(SimulatedApp app, Exposure exposure) {
        var audit = new IsolationAudit(app, exposure);
        app.instances().forEach(instance -> instance.reportErrorsTo(audit.new Errors(instance)));
        app.cluster().beforeEachCommit(audit::committed);
        app.afterEachStep(audit::check);
    }

    private void committed(Transaction transaction) {
        app.tasksIn(transaction).forEach(task -> progressMs.put(task.id(), app.elapsedMs()));
    }

    private void check() {
        if (violation != null) {
            throw violation;
        }
        exposure.ofWaitingStarts();
        for (SimulatedInstance instance : app.instances()) {
            instance.tasks().stream().filter(Task::isIdle).forEach(task -> progressMs.put(task.id(), app.elapsedMs()));
        }
        for (TaskSpec task : app.tasks()) {
            long sinceMs = progressMs.getOrDefault(task.id(), 0L);
            long limitMs = app.elapsedMs() - MAX_WAIT_MS;
            if (sinceMs < limitMs && exposure.undisturbedSinceMs(task.id()) < limitMs) {
                throw new Violation(PROGRESS, "task " + task.id() + " has waited since " + sinceMs);
            }
        }
    }

    private final class Errors implements ErrorListener {
        private final SimulatedInstance instance;

        Errors(SimulatedInstance instance) {
            this.instance = instance;
        }

        @Override
        public void transactionFailed(
                TaskId task,
                String call,
                boolean isOpening,
                Throwable error,
                ErrorCategory category,
                int attempt,
                TransactionErrorResponse.Action action) {
            String event = "task " + task + " on " + instance + " fails to " + call + ", " + action + ": " + error;
            if (attempt == 1) {
                app.cluster().timeline().note(event);
            }
            // A task that is opening has no work to lose. One whose serde failed says so only after its commit in
            // flight.
            if (!isOpening
                    && !(error instanceof Registry.Unavailable)
                    && !exposure.mayFail(instance, task)
                    && violation == null) {
                violation = new Violation(NO_ERRORS, event);
            }
        }
    }
}
