package io.streamwright.runtime;

import io.streamwright.WaitingWindows;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.metrics.DropSite;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.Samples;
import io.streamwright.metrics.TaskWork;
import io.streamwright.metrics.WorkerMeter;
import io.streamwright.processor.TaskId;
import io.streamwright.task.TaskStatus;
import io.streamwright.transaction.OpeningState;
import io.streamwright.transaction.TransactionCounters;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Publishes what a stream thread observes of one of its tasks. Confined to that thread. */
final class TaskMeter implements AutoCloseable {
    private final WorkerMeter worker;
    private final MetricGroup task;
    private final Samples processNanos = new Samples();
    private final Samples commitMs = new Samples();
    private final Map<DropSite, AtomicLong> drops = new HashMap<>();

    private TaskWork work = TaskWork.NONE;
    private long allProcessNanos;
    // Volatile: gauges are read by any thread.
    private volatile TaskStatus status = TaskStatus.NONE;
    private volatile int openIterators;

    /** Registers the metrics of a task that the worker has just created. */
    TaskMeter(WorkerMeter worker, TaskId id) {
        this.worker = worker;
        this.task = worker.taskCreated(id.toString());
        publishWork();
        publishTransactions();
        publishTime();
        task.gauge("open-iterators", "The number of open iterators on the stores", () -> (long) openIterators);
    }

    private void publishWork() {
        task.totalAndRate("process", "records processed", () -> status.records());
        task.totalAndRate("dropped-records", "records dropped", () -> status.dropped());
        task.avgAndMax("process-latency", "processing time per record in ns", processNanos);
        task.ratio(
                "active-process-ratio",
                "This task's share of its thread's processing time",
                () -> allProcessNanos,
                worker::processNanos);
    }

    private void publishTransactions() {
        task.totalAndRate(
                "commit", "transactions committed", () -> status.transactions().commits());
        task.totalAndRate(
                "abort", "transactions aborted", () -> status.transactions().aborts());
        task.avgAndMax("commit-latency", "duration of a commit in ms", commitMs);
        for (ErrorCategory category : ErrorCategory.values()) {
            String name = category.name().toLowerCase(Locale.ROOT).replace('_', '-');
            task.totalAndRate(
                    "error-" + name,
                    name + " transaction errors",
                    () -> status.transactions().errors().getOrDefault(category, 0L));
        }
    }

    private void publishTime() {
        task.value(
                "stream-time",
                "The stream time in ms since the epoch",
                () -> time(status.time().streamTimeMs()));
        task.value(
                "watermark",
                "The event time up to which all upstream tasks have written the input, in ms since the epoch",
                () -> time(status.time().watermarkMs()));
        waiting(
                "waiting-windows",
                "The number of windows waiting for stream time",
                windows -> (long) windows.count(),
                0L);
        waiting("waiting-windows-oldest-end", "The earliest end of a waiting window", WaitingWindows::oldestEndMs, -1L);
        waiting(
                "waiting-windows-stream-time",
                "The stream time of the task with waiting windows",
                WaitingWindows::streamTimeMs,
                -1L);
        waiting(
                "waiting-windows-slowest-input",
                "The input partition that is the farthest behind",
                windows -> windows.slowestInput().toString(),
                "");
    }

    private static double time(long epochMs) {
        return epochMs < 0 ? Double.NaN : (double) epochMs;
    }

    private <T> void waiting(String name, String description, Function<WaitingWindows, T> value, T otherwise) {
        task.gauge(name, description, () -> status.waiting().map(value).orElse(otherwise));
    }

    /** Returns the task's group, for the metrics of its components. */
    MetricGroup group() {
        return task;
    }

    /**
     * Records a turn that has just ended.
     *
     * @param start from {@link WorkerMeter#now}
     * @param total the task's work including this turn
     */
    void ran(long start, TaskWork total) {
        long nanos = worker.ran(worker.now() - start, total.minus(work));
        if (nanos > 0) {
            allProcessNanos += nanos;
            processNanos.record((double) nanos / (total.records() - work.records()));
        }
        work = total;
    }

    /**
     * Updates the published values.
     *
     * @param iterators the number of open iterators on the stores
     * @param dropped the number of records that each operator has dropped
     */
    void report(TaskStatus now, int iterators, Map<DropSite, Long> dropped) {
        TransactionCounters before = status.transactions();
        TransactionCounters after = now.transactions();
        if (isRestoring(now) != isRestoring(status)) {
            worker.restoringTasksChanged(isRestoring(now) ? 1 : -1);
        }
        status = now;
        openIterators = iterators;
        long commits = after.commits() - before.commits();
        if (commits > 0) {
            double latencyMs = (double) (after.commitMs() - before.commitMs()) / commits;
            commitMs.record(latencyMs);
            worker.committed(commits, latencyMs);
        }
        worker.aborted(after.aborts() - before.aborts());
        dropped.forEach(
                (site, count) -> drops.computeIfAbsent(site, this::publishDrops).set(count));
        task.tick();
    }

    private static boolean isRestoring(TaskStatus status) {
        return status.state().equals(OpeningState.RESTORING.name());
    }

    private AtomicLong publishDrops(DropSite site) {
        var count = new AtomicLong();
        task.child("stream-processor-node-metrics", "processor-node-id", site.node(), "reason", site.reason())
                .totalAndRate("operator-drops", "records that the operator dropped", count::get);
        return count;
    }

    /** Removes the metrics of the task. */
    @Override
    public void close() {
        worker.restoringTasksChanged(isRestoring(status) ? -1 : 0);
        worker.taskClosed();
        task.close();
    }
}
