package io.streamwright.task;

import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.input.DrainMark;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.Orders;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.input.Restriction;
import io.streamwright.task.input.TableGate;
import io.streamwright.task.time.EventTime;
import io.streamwright.task.time.OperatorTime;
import io.streamwright.topology.OperatorWork;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Applies the instance's {@link Orders} to one task, which confirms them in its offsets if they ask for that.
 *
 * <p>Confined to the task's thread.
 */
final class TaskOrders implements OffsetKeeper {
    private final Orders.Source source;
    private final IntSupplier allPartitions;
    private final InputQueues queues;
    private final EventTime time;
    private final @Nullable TableGate tables;

    private Orders applied = Orders.NONE;
    private BooleanSupplier isHeldAlone = () -> false;
    private boolean holdsRecords;

    private Optional<DrainMark> saved = Optional.empty();
    private boolean hasOpened;

    /** Applies in addition to the orders; null once it is over. */
    private @Nullable Restriction restriction;

    /** Set until {@link #apply} succeeds, if the task's former owner may have known of a request that has not reached this instance yet. */
    private @Nullable Future<?> refresh;

    TaskOrders(
            Orders.Source source,
            IntSupplier allPartitions,
            InputQueues queues,
            EventTime time,
            @Nullable TableGate tables) {
        this.source = source;
        this.allPartitions = allPartitions;
        this.queues = queues;
        this.time = time;
        this.tables = tables;
    }

    void restrict(Restriction added) {
        restriction = added;
        queues.confineTo(added);
    }

    void holdWhile(BooleanSupplier condition) {
        isHeldAlone = condition;
    }

    Optional<OperatorWait> describeRestriction(UnaryOperator<String> labels) {
        return Optional.ofNullable(restriction)
                .map(own -> new OperatorWait(OperatorWork.Kind.FILL, labels.apply(own.node()), own.description()));
    }

    /** Decides whether the task {@link #holdsRecords} until its next turn. Unlike the other orders, that needs no open task. */
    void turnStarted(long nowMs) {
        Orders latest = source.latest();
        boolean isHeld = latest.holds(Hold.RECORDS) || isHeldAlone.getAsBoolean();
        holdsRecords = isHeld || latest.isQuiet(nowMs);
        // A savepoint's pause is short, and could recur too often for any input to count as idle.
        if (isHeld || restriction != null) {
            time.noteHeldRecords();
        }
    }

    boolean holdsRecords() {
        return holdsRecords;
    }

    /** Applies the latest orders. Returns false if they are not known yet, so that the task must do nothing. */
    @SuppressWarnings("ReferenceEquality") // the orders are replaced whenever they change
    boolean apply() {
        if (refresh != null && !refresh.isDone()) {
            return false;
        }
        if (restriction != null && restriction.isOver().getAsBoolean()) {
            restriction = null;
            queues.release();
        }
        Orders latest = source.latest();
        if (latest != applied || refresh != null) {
            refresh = null;
            applied = latest;

            queues.all().forEach(queue -> queue.limitBy(latest.limits()));
            time.obey(latest);
        }
        return true;
    }

    boolean areKnown() {
        return refresh == null;
    }

    /** Returns whether closing processors may send results. At the cut of a switch, the shadow will send those itself. */
    boolean allowsLastOutput() {
        return areKnown() && !holds(Hold.EVENT_TIME);
    }

    boolean holds(Hold hold) {
        return applied.holds(hold) || (restriction != null && (hold == Hold.REPLAYS || hold == Hold.WALL_CLOCK));
    }

    /** Returns whether a command waits for the task's work, which must then not wait for the commit interval. */
    boolean isAwaited(long nowMs) {
        return applied.markId().isPresent() || source.latest().isQuiet(nowMs);
    }

    /** Returns whether the mark needs a commit. */
    @Override
    public boolean needsCommit() {
        return !saved.equals(mark());
    }

    private Optional<DrainMark> mark() {
        if (applied.markId().isEmpty()) {
            return Optional.empty();
        }
        boolean waits = (tables != null && tables.isWaiting() && queues.size() > 0)
                || queues.awaited().stream()
                        .anyMatch(input -> queues.queue(input).hidden() > 0);
        return Optional.of(new DrainMark(
                applied.markId().getAsLong(),
                allPartitions.getAsInt(),
                time.hasPendingResults() || time.awaitsReading()
                        ? DrainMark.State.BUSY
                        : waits ? DrainMark.State.WAITING : DrainMark.State.IDLE));
    }

    private boolean reportsUnrepeatable() {
        return (holds(Hold.EVENT_TIME) || source.latest().writesCopies()) && !time.isRepeatable();
    }

    @Override
    public void save(TopicPartition input, OffsetValues metadata) {
        if (areKnown()) {
            saved = mark();
        }
        saved.ifPresent(mark -> mark.saveIn(metadata));
        if (reportsUnrepeatable()) {
            metadata.put(OperatorTime.UNREPEATABLE, 1);
        }
    }

    @Override
    public void restore(OffsetValues committed) {
        saved = DrainMark.in(committed);
        // The former owner may have written the real outputs already, which leaves no mark.
        if (!hasOpened && (saved.isPresent() || source.latest().writesCopies())) {
            refresh = source.refresh();
            time.stopUntilKnown(); // a task that closes meanwhile may commit
        }
        hasOpened = true;
    }
}
