package io.streamwright.task;

import io.streamwright.task.input.DrainMark;
import io.streamwright.task.input.InputControl;
import io.streamwright.task.input.InputLimits;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.input.TableGate;
import io.streamwright.task.time.EventTime;
import io.streamwright.task.time.OperatorTime;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.IntSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Applies the instance's {@link InputLimits} to one task, which answers a drain with a {@link DrainMark}.
 *
 * <p>Confined to the task's thread.
 */
final class TaskLimits implements OffsetKeeper {
    private final InputControl control;
    private final IntSupplier allPartitions;
    private final InputQueues queues;
    private final EventTime time;
    private final @Nullable TableGate tables;

    private InputLimits applied = InputLimits.NONE;

    private Optional<DrainMark> saved = Optional.empty();
    private boolean hasOpened;

    /** Set until {@link #apply} succeeds, if the task's former owner may have known of a request that has not reached this instance yet. */
    private @Nullable Future<?> refresh;

    TaskLimits(
            InputControl control,
            IntSupplier allPartitions,
            InputQueues queues,
            EventTime time,
            @Nullable TableGate tables) {
        this.control = control;
        this.allPartitions = allPartitions;
        this.queues = queues;
        this.time = time;
        this.tables = tables;
    }

    /** Applies the latest limits. Returns false if they are not known yet, so that the task must do nothing. */
    @SuppressWarnings("ReferenceEquality") // the limits are replaced whenever they change
    boolean apply() {
        if (refresh != null && !refresh.isDone()) {
            return false;
        }
        InputLimits latest = control.limits();
        if (latest != applied || refresh != null) {
            refresh = null;
            applied = latest;

            queues.all().forEach(queue -> queue.limitBy(latest));
            int partition = queues.all().iterator().next().partition().partition();
            time.cutAt(latest.cut().map(cut -> cut.floors().row(partition)).orElse(null));
        }
        return true;
    }

    boolean areKnown() {
        return refresh == null;
    }

    boolean isDraining() {
        return applied.isDrain();
    }

    /** Returns whether a command waits for the task's work, which must then not wait for the commit interval. */
    boolean isAwaited(long nowMs) {
        return isDraining() || control.isPaused(nowMs);
    }

    /** Returns whether the mark needs a commit. */
    boolean hasChanged() {
        return !saved.equals(mark());
    }

    private Optional<DrainMark> mark() {
        if (!isDraining()) {
            return Optional.empty();
        }
        boolean waits = (tables != null && tables.isWaiting() && queues.size() > 0)
                || queues.awaited().stream()
                        .anyMatch(input -> queues.queue(input).hidden() > 0);
        return Optional.of(new DrainMark(
                applied.drainId().getAsLong(),
                allPartitions.getAsInt(),
                time.hasPendingResults()
                        ? DrainMark.State.BUSY
                        : waits ? DrainMark.State.WAITING : DrainMark.State.IDLE));
    }

    private boolean reportsUnrepeatable() {
        return (applied.cut().isPresent() || control.isShadow()) && time.isUnrepeatable();
    }

    @Override
    public void save(TopicPartition input, SavedTimes metadata) {
        if (areKnown()) {
            saved = mark();
        }
        saved.ifPresent(mark -> mark.saveIn(metadata));
        if (reportsUnrepeatable()) {
            metadata.put(OperatorTime.UNREPEATABLE, 1);
        }
    }

    @Override
    public void restore(SavedTimes committed) {
        saved = DrainMark.in(committed);
        // A shadow's task may have gone live, which leaves no mark.
        if (!hasOpened && (saved.isPresent() || control.isShadow())) {
            refresh = control.refresh();
            time.stopUntilKnown(); // a task that closes meanwhile may commit
        }
        hasOpened = true;
    }
}
