package io.streamwright.task.graph;

import io.streamwright.loop.Nonces;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.time.NodeTime;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import io.streamwright.transaction.LogCallFailedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link OperatorWork} of a task's processors, one step at a time and each like an input record.
 *
 * <p>Confined to the task's thread, except for {@link #wake}.
 */
public final class BackgroundWork {
    private final List<Registered> all = new ArrayList<>();
    private final AtomicBoolean isWaking = new AtomicBoolean();

    private SharedWork shared = new SharedWork(Runnable::run);
    private Consumer<Runnable> worker = Runnable::run;
    private Function<NodeTime, LongPredicate> catchUps = node -> wallClockMs -> true;
    private long results;

    /**
     * Connects the work to its instance, before any processor is initialized.
     *
     * @param newWorker wakes the task's worker and runs an action on it; thread-safe
     * @param newCatchUps creates a check of whether the records that existed at a wall-clock time have reached a node
     */
    public void connect(
            SharedWork newShared, Consumer<Runnable> newWorker, Function<NodeTime, LongPredicate> newCatchUps) {
        shared = newShared;
        worker = newWorker;
        catchUps = newCatchUps;
    }

    SharedWork shared() {
        return shared;
    }

    LongPredicate catchUpOf(NodeTime node) {
        return catchUps.apply(node);
    }

    /** At most one message is on its way, because the worker's mailbox is bounded. */
    void wake() {
        if (isWaking.compareAndSet(false, true)) {
            worker.accept(() -> isWaking.set(false));
        }
    }

    void add(GraphNode node, OperatorWork work) {
        if (all.stream().anyMatch(other -> other.node.equals(node))) {
            throw new IllegalStateException("processor " + node.name() + " has opened its timers already;"
                    + " open one store in init(), and tell its timers apart by their names");
        }
        all.add(0, new Registered(node, work)); // downstream first, which keeps little in flight
    }

    void remove(GraphNode node) {
        all.removeIf(registered -> registered.node.equals(node));
    }

    /** Returns how many steps have continued an input record, as the results of calls do. */
    public long results() {
        return results;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Returns in how many milliseconds {@link #step} may have something to do; {@link Long#MAX_VALUE} if never. */
    public long untilDueMs() {
        long lowest = Long.MAX_VALUE;
        for (int index = 0; index < all.size(); index++) {
            lowest = Math.min(lowest, untilDueMs(index));
        }
        return lowest;
    }

    /** Work is not due while an operator behind it is full, or a fan-out between the two would exceed that one's limits. */
    private long untilDueMs(int index) {
        OperatorWork work = all.get(index).work;
        for (int later = 0; later < index; later++) {
            Registered other = all.get(later);
            if (!other.work.takesInput() && other.node.time().workBefore().contains(work)) {
                return OperatorWork.NEVER;
            }
        }
        return work.untilDueMs();
    }

    /** Returns the earliest event time at which work becomes due; {@link Long#MAX_VALUE} if there is none. */
    public long dueEventTimeMs() {
        return lowest(OperatorWork::dueEventTimeMs);
    }

    public boolean takesInput() {
        return lowest(work -> work.takesInput() ? 1 : 0) > 0;
    }

    private long lowest(ToLongFunction<OperatorWork> value) {
        long lowest = Long.MAX_VALUE;
        for (int index = 0; index < all.size(); index++) { // no iterator: every task calls this in each round
            lowest = Math.min(lowest, value.applyAsLong(all.get(index).work));
        }
        return lowest;
    }

    /** Runs one step within the open transaction, and returns whether there was one. */
    public boolean step(TaskContext task, RecordFaults faults) {
        Cursor cursor = task.cursor();
        for (int index = 0; index < all.size(); index++) {
            if (untilDueMs(index) == 0) {
                Registered registered = all.get(index);
                cursor.enterWithoutRecord(task.workTimeMs());
                cursor.moveTo(registered.node);
                OperatorWork.Step step = poll(registered, task, faults);
                if (step != null) {
                    run(step, registered.node, task, faults);
                }
                cursor.moveTo(null);
                if (step != null) {
                    return true;
                }
            }
        }
        return false;
    }

    private static OperatorWork.@Nullable Step poll(Registered registered, TaskContext task, RecordFaults faults) {
        try {
            return registered.work.poll();
        } catch (LogCallFailedException classified) {
            throw classified;
        } catch (Exception e) { // a call that starts deserializes its record
            faults.classify(task.faultContext(registered.node), e);
            throw e;
        }
    }

    private void run(OperatorWork.Step step, GraphNode node, TaskContext task, RecordFaults faults) {
        RawInput input = step.input();
        if (input == null) {
            task.cursor().enterWithoutRecord(step.timestamp());
            task.cursor().moveTo(node);
            task.cursor().held(step.held());
            node.time().received(step.timestamp());
        } else {
            results++;
            task.cursor().enterRecord(input.partition(), TaskContext.asRecord(input), step.timestamp());
            if (input.isDerived()) {
                task.cursor().held(() -> new HeldResult(new byte[0], input.key(), input.value(), step.timestamp()));
            }
        }
        Derivation continued = step.derivation();
        task.cursor()
                .derivation(
                        continued != null
                                ? continued
                                : new Derivation(Nonces.next(), step.id().hashCode()));
        Object id = List.of(node.name(), step.id());
        task.search().takeStep(id, input != null);
        Exception failure = step.failure();
        Runnable action = failure == null
                ? step.action()
                : () -> faults.askProcessingHandler(task.faultContext(node), step.record(), failure);
        new WorkUnits(task, faults).runAt(node, () -> id, step.record(), action);
    }

    /** Lets the operators store what is pending. They get no further record in this transaction. */
    public void beforeCommit(TaskContext task) {
        if (!all.isEmpty()) {
            task.cursor().enterWithoutRecord(task.workTimeMs());
            all.forEach(registered -> registered.work.beforeCommit());
        }
    }

    void afterCommit() {
        all.forEach(registered -> registered.work.afterCommit());
    }

    /** Returns what an operator waits for: a call if there is one, otherwise a timer. */
    public Optional<OperatorWait> waiting(UnaryOperator<String> labels) {
        if (all.isEmpty()) {
            return Optional.empty();
        }
        return all.stream()
                .flatMap(one -> one.work.describeWait().stream()
                        .map(text -> new OperatorWait(one.work.kind(), labels.apply(one.node.name()), text)))
                .max(Comparator.comparing(OperatorWait::kind));
    }

    private record Registered(GraphNode node, OperatorWork work) {}
}
