package io.streamwright.metrics;

import io.streamwright.WaitingWindows;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.processor.TaskId;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Publishes what a stream thread observes of one of its tasks. Confined to that thread. */
public final class TaskMeter implements AutoCloseable {
    private final WorkerMeter worker;
    private final MetricGroup task;
    private final Samples processNanos = new Samples();
    private final Samples commitMs = new Samples();
    private final Map<DropSite, AtomicLong> drops = new HashMap<>();

    private TaskWork work = TaskWork.NONE;
    private long allProcessNanos;
    // Volatile: gauges are read by any thread.
    private volatile TaskReading reading = TaskReading.NONE;

    /** Registers the metrics of a task that the worker has just created. */
    public TaskMeter(WorkerMeter worker, TaskId id) {
        this.worker = worker;
        this.task = worker.taskCreated(id.toString());
        publishWork();
        publishTransactions();
        publishTime();
        task.gauge(
                "open-iterators", "The number of open iterators on the stores", () -> (long) reading.openIterators());
    }

    private void publishWork() {
        task.totalAndRate("process", "records processed", () -> counters().processed());
        task.totalAndRate("dropped-records", "records dropped", () -> counters().dropped());
        task.avgAndMax("process-latency", "processing time per record in ns", processNanos);
        task.ratio(
                "active-process-ratio",
                "This task's share of its thread's processing time",
                () -> allProcessNanos,
                worker::processNanos);
    }

    private void publishTransactions() {
        task.totalAndRate("commit", "transactions committed", () -> counters().commits());
        task.totalAndRate("abort", "transactions aborted", () -> counters().aborts());
        task.avgAndMax("commit-latency", "duration of a commit in ms", commitMs);
        for (ErrorCategory category : ErrorCategory.values()) {
            String name = category.name().toLowerCase(Locale.ROOT).replace('_', '-');
            task.totalAndRate(
                    "error-" + name,
                    name + " transaction errors",
                    () -> counters().errorsOf(category));
        }
    }

    private void publishTime() {
        task.value("stream-time", "The stream time in ms since the epoch", () -> time(reading.streamTimeMs()));
        task.value(
                "watermark",
                "The event time up to which all upstream tasks have written the input, in ms since the epoch",
                () -> time(reading.watermarkMs()));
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
        task.gauge(name, description, () -> reading.waiting().map(value).orElse(otherwise));
    }

    private TaskCounters counters() {
        return reading.counters();
    }

    /** Returns the task's group, for the metrics of its components. */
    public MetricGroup group() {
        return task;
    }

    /**
     * Records a turn that has just ended.
     *
     * @param start from {@link WorkerMeter#now}
     * @param total the task's work including this turn
     */
    public void ran(long start, TaskWork total) {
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
     * @param dropped the number of records that each operator has dropped
     */
    public void report(TaskReading now, Map<DropSite, Long> dropped) {
        TaskReading before = reading;
        reading = now;
        long commits = now.counters().commits() - before.counters().commits();
        if (commits > 0) {
            double latencyMs = (double) (now.commitMs() - before.commitMs()) / commits;
            commitMs.record(latencyMs);
            worker.committed(commits, latencyMs);
        }
        worker.aborted(now.counters().aborts() - before.counters().aborts());
        if (now.isRestoring() != before.isRestoring()) {
            worker.restoringTasksChanged(now.isRestoring() ? 1 : -1);
        }
        dropped.forEach(
                (site, count) -> drops.computeIfAbsent(site, this::publishDrops).set(count));
        task.tick();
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
        worker.restoringTasksChanged(reading.isRestoring() ? -1 : 0);
        worker.taskClosed();
        task.close();
    }
}
