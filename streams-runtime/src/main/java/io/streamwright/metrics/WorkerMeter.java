package io.streamwright.metrics;

import io.streamwright.loop.Clock;

/**
 * Accounts for the time and work of a stream thread. Durations come from the system's clock, also in tests.
 *
 * <p>Confined to the stream thread.
 */
public final class WorkerMeter {
    private static final double NANOS_PER_MS = 1e6;

    private final MetricGroup thread;
    private final Samples pollMs = new Samples();
    private final Samples pollRecords = new Samples();
    private final Samples processMs = new Samples();
    private final Samples processRecords = new Samples();
    private final Samples punctuateMs = new Samples();
    private final Samples commitMs = new Samples();

    // Volatile: gauges are read by any thread.
    private volatile State state = State.STARTING;
    private long polls;
    private long records;
    private long punctuations;
    private long commits;
    private long aborts;
    private long restoredRecords;
    private long restoredBatches;
    private long tasksCreated;
    private long tasksClosed;
    private int restoringTasks;
    private long pollNanos;
    private long processNanos;
    private long punctuateNanos;
    private long commitNanos;
    private long restoreNanos;

    WorkerMeter(MetricGroup thread, String processId) {
        this.thread = thread;
        long startMs = Clock.system().nowMs();
        thread.gauge("thread-start-time", "When the thread started, in ms since the epoch", () -> startMs);
        thread.gauge("state", "The state of the thread", () -> state.name());
        thread.child("stream-thread-metrics", "process-id", processId)
                .gauge("thread-state", "The state of the thread as a number", () -> state.number);
        publishWork();
        publishTimes();
        publishRestores(thread.child("stream-state-updater-metrics"));
    }

    private void publishWork() {
        thread.totalAndRate("poll", "polls", () -> polls);
        thread.totalAndRate("process", "records processed", () -> records);
        thread.totalAndRate("punctuate", "punctuations", () -> punctuations);
        thread.totalAndRate("commit", "transactions committed", () -> commits);
        thread.totalAndRate("abort", "transactions aborted", () -> aborts);
        thread.totalAndRate("task-created", "tasks created", () -> tasksCreated);
        thread.totalAndRate("task-closed", "tasks closed", () -> tasksClosed);
        thread.avgAndMax("poll-records", "number of records of a poll that returned any", pollRecords);
        thread.avgAndMax("process-records", "number of records in a task's turn", processRecords);
    }

    private void publishTimes() {
        thread.avgAndMax("poll-latency", "duration of a poll in ms", pollMs);
        thread.avgAndMax("process-latency", "processing time per record in ms", processMs);
        thread.avgAndMax("punctuate-latency", "duration of a punctuation in ms", punctuateMs);
        thread.avgAndMax("commit-latency", "duration of a commit in ms", commitMs);
        thread.ratio("poll-ratio", "The fraction of time spent polling", () -> pollNanos, this::now);
        thread.ratio("process-ratio", "The fraction of time spent processing", () -> processNanos, this::now);
        thread.ratio("punctuate-ratio", "The fraction of time spent in punctuations", () -> punctuateNanos, this::now);
        thread.ratio("commit-ratio", "The fraction of time spent on commits", () -> commitNanos, this::now);
        thread.total("blocked-time-ns", "ns spent polling", () -> pollNanos);
    }

    private void publishRestores(MetricGroup updater) {
        updater.value("active-restoring-tasks", "The number of active tasks that restore", () -> restoringTasks);
        updater.ratio("active-restore-ratio", "The fraction of time spent restoring", () -> restoreNanos, this::now);
        updater.rate("restore-records", "changelog records restored", () -> restoredRecords);
        updater.rate("restore-call", "changelog batches restored", () -> restoredBatches);
    }

    /** Returns the start time to pass to the methods that record a piece of work. */
    public long now() {
        return Clock.system().nanoTime();
    }

    /** Records a poll that has just returned. */
    public void polled(long start, int polledRecords) {
        long nanos = now() - start;
        polls++;
        pollNanos += nanos;
        pollMs.record(nanos / NANOS_PER_MS);
        if (polledRecords > 0) {
            pollRecords.record(polledRecords);
        }
    }

    /** Records time that was just spent starting commits or handling their results. */
    public void committing(long start) {
        commitNanos += now() - start;
    }

    /** Records a task's turn, and returns the part of its duration that was spent processing records. */
    public long ran(long nanos, TaskWork work) {
        long inPunctuations = Math.min(nanos, work.punctuateNanos());
        long rest = nanos - inPunctuations;
        records += work.records();
        punctuations += work.punctuations();
        punctuateNanos += inPunctuations;
        restoredRecords += work.restoredRecords();
        restoredBatches += work.restoredBatches();
        if (work.punctuateNanos() > 0 && work.punctuations() > 0) {
            punctuateMs.record(inPunctuations / NANOS_PER_MS / work.punctuations());
        }
        if (work.records() > 0) {
            processNanos += rest;
            processRecords.record((double) work.records());
            processMs.record(rest / NANOS_PER_MS / work.records());
            return rest;
        }
        if (work.restoredBatches() > 0) {
            restoreNanos += rest;
        } else {
            commitNanos += rest;
        }
        return 0;
    }

    public long processNanos() {
        return processNanos;
    }

    public void committed(long count, double latestMs) {
        commits += count;
        commitMs.record(latestMs);
    }

    public void aborted(long count) {
        aborts += count;
    }

    public void restoringTasksChanged(int change) {
        restoringTasks += change;
    }

    /** Returns the group for a new task's metrics. The caller ticks it, and calls {@link #taskClosed} later. */
    public MetricGroup taskCreated(String taskId) {
        tasksCreated++;
        return thread.detached("stream-task-metrics", "task-id", taskId);
    }

    public void taskClosed() {
        tasksClosed++;
    }

    /** Publishes the thread's state, and runs the periodic work of its own metrics if it is due. */
    public void report(State now) {
        if (state != now) {
            state = now;
        }
        thread.tick();
    }

    /** Removes the thread's own metrics. */
    void close() {
        thread.close();
    }

    /** The states of a stream thread, with their numbers in Kafka Streams (KIP-1091). */
    public enum State {
        STARTING(1),
        PARTITIONS_ASSIGNED(3),
        RUNNING(4),
        PENDING_SHUTDOWN(5),
        DEAD(6);

        private final int number;

        State(int number) {
            this.number = number;
        }
    }
}
