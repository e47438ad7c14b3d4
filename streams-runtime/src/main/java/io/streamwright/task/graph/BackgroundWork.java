package io.streamwright.task.graph;

import io.streamwright.task.time.NodeTime;
import io.streamwright.topology.OperatorWork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * Decides which {@link OperatorWork} of a task's processors is due.
 *
 * <p>Confined to the task's thread, except for {@link #wake}.
 */
public final class BackgroundWork {
    private final List<Registered> all = new ArrayList<>();
    private final Map<GraphNode, OperatorWork.Lasting> lasting = new HashMap<>();
    private final AtomicBoolean isWaking = new AtomicBoolean();

    private SharedWork shared = new SharedWork(Runnable::run);
    private Consumer<Runnable> worker = Runnable::run;
    private Function<NodeTime, LongPredicate> catchUps = _ -> _ -> true;
    private Runnable onAdd = () -> {};
    private Predicate<String> isHeld = _ -> false;
    private long results;
    private boolean isRewindingToSkip;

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

    /** Sets an action to run whenever a processor adds work. */
    public void onAdd(Runnable action) {
        onAdd = action;
    }

    /** Sets the test for the nodes whose calls, timers and punctuations must wait. Their limits hold no input back meanwhile. */
    public void holdWhere(Predicate<String> nodes) {
        isHeld = nodes;
    }

    public boolean isHeld(GraphNode node) {
        return isHeld.test(node.name());
    }

    public boolean makesCalls() {
        return all.stream().anyMatch(registered -> registered.work.kind() == OperatorWork.Kind.CALL);
    }

    /** Returns the work of a node that makes calls. */
    Optional<OperatorWork> callsOf(String node) {
        return all.stream()
                .filter(one -> one.node.name().equals(node) && one.work.kind() == OperatorWork.Kind.CALL)
                .map(Registered::work)
                .findFirst();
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
        onAdd.run();
    }

    void remove(GraphNode node) {
        all.removeIf(registered -> registered.node.equals(node));
        OperatorWork.Lasting state = lasting.get(node);
        if (state != null && isRewindingToSkip) {
            state.rewound();
        } else if (state != null) {
            lasting.remove(node);
            state.close();
        }
    }

    OperatorWork.Lasting lasting(GraphNode node, Supplier<? extends OperatorWork.Lasting> factory) {
        return lasting.computeIfAbsent(node, _ -> factory.get());
    }

    /** Sets whether processors that close leave their {@link OperatorWork.Lasting} state to the next ones. */
    public void rewindingToSkip(boolean isRewinding) {
        isRewindingToSkip = isRewinding;
    }

    /** See {@link OperatorWork#isDelayedByRewind}. */
    public boolean isDelayedByRewind() {
        return all.stream().anyMatch(registered -> registered.work.isDelayedByRewind());
    }

    /** Closes the state that is left if the task closes during a rewind. */
    public void close() {
        lasting.values().forEach(OperatorWork.Lasting::close);
        lasting.clear();
    }

    /** Returns how many steps have continued an input record, as the results of calls do. */
    public long results() {
        return results;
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
        if (isHeld(all.get(index).node)) {
            return OperatorWork.NEVER;
        }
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
        return lowest(one -> one.work.dueEventTimeMs());
    }

    public boolean takesInput() {
        return lowest(one -> one.work.takesInput() || isHeld(one.node) ? 1 : 0) > 0;
    }

    private long lowest(ToLongFunction<Registered> value) {
        long lowest = Long.MAX_VALUE;
        for (int index = 0; index < all.size(); index++) { // no iterator: every task calls this in each round
            lowest = Math.min(lowest, value.applyAsLong(all.get(index)));
        }
        return lowest;
    }

    /** Offers the work that is due to a runner until that runs a step, and returns whether it did. */
    boolean step(BiPredicate<GraphNode, OperatorWork> runner) {
        for (int index = 0; index < all.size(); index++) {
            if (untilDueMs(index) == 0 && runner.test(all.get(index).node, all.get(index).work)) {
                return true;
            }
        }
        return false;
    }

    void countResult() {
        results++;
    }

    /** Lets the operators store what is pending. They get no further record in this transaction. */
    public void beforeCommit(TaskContext task) {
        if (!all.isEmpty()) {
            task.cursor().enterWithoutRecord(task.workTimeMs());
            all.forEach(registered -> registered.work.beforeCommit());
        }
    }

    public void afterCommit() {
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
