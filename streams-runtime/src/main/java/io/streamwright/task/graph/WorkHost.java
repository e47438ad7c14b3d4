package io.streamwright.task.graph;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.log.LogRecord;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.timer.StoredTimers;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The services of a task for the calls or timers of one processor. Confined to the task's thread, except for {@link #wake}. */
final class WorkHost implements OperatorWork.Host, StoredTimers.Times {
    private final TaskContext task;
    private final GraphNode node;
    private final RecordFaults faults;

    // Volatile: read by metrics.
    private volatile @Nullable OperatorWork work;

    WorkHost(TaskContext task, GraphNode node, RecordFaults faults) {
        this.task = task;
        this.node = node;
        this.faults = faults;
    }

    @Override
    public void run(OperatorWork newWork) {
        task.work().add(node, newWork);
        task.clocks().waitFor(node.time(), newWork);
        work = newWork;
    }

    void close() {
        if (work != null) {
            work = null;
            task.work().remove(node);
            task.clocks().waitFor(node.time(), null);
        }
    }

    /** Thread-safe. */
    int pendingCalls() {
        OperatorWork current = work;
        return current == null ? 0 : current.pendingCalls();
    }

    @Override
    public void wake() {
        task.work().wake();
    }

    @Override
    public long nanoTime() {
        return task.environment().clock().nanoTime();
    }

    @Override
    public @Nullable RawInput input() {
        Cursor cursor = task.cursor();
        LogRecord raw = cursor.elsewhere() == null ? cursor.raw() : null;
        return raw == null
                ? null
                : new RawInput(
                        cursor.partition(), raw.offset(), raw.timestamp(), raw.key(), raw.value(), raw.headers());
    }

    @Override
    public Optional<ErrorCategory> ownCategory(Throwable error) {
        return faults.ownCategory(task.faultContext(node), error);
    }

    @Override
    public <T> T shared(Class<T> type, Supplier<T> factory) {
        return task.work().shared().of(node.name(), type, factory);
    }

    @Override
    public Executor blockingCalls() {
        return task.work().shared().blockingCalls();
    }

    @Override
    public long eventTimeMs() {
        return Math.min(task.time().streamTime(), node.time().receivedUpToMs());
    }

    @Override
    public long workTimeMs() {
        return task.workTimeMs();
    }

    @Override
    public boolean hasCaughtUpWith(long wallClockMs) {
        return task.work().hasCaughtUpWith(wallClockMs);
    }

    @Override
    public void usesWallClock() {
        node.time().schedulesPunctuation();
    }
}
