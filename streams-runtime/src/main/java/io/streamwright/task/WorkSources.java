package io.streamwright.task;

import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.TableWrites;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.graph.WorkSource.Precedence;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link WorkSource}s of a task by their {@link Precedence}.
 *
 * <p>Confined to the task's thread.
 */
final class WorkSources {
    private final TaskContext context;
    private final TableWrites tables;
    private final TransactionBudget budget;
    private final UnitAccounts accounts;
    private final Runnable flushCaches;

    // Arrays, so that a task without sources pays only for checks of their lengths.
    private WorkSource[] all = {};
    private WorkSource[] beforeRecords = {};
    private WorkSource[] betweenRecords = {};

    /** The first exclusive source that has not finished. Event time is held exactly while there is one. */
    private @Nullable WorkSource exclusive;

    WorkSources(
            TaskContext context,
            TableWrites tables,
            TransactionBudget budget,
            UnitAccounts accounts,
            Runnable flushCaches) {
        this.context = context;
        this.tables = tables;
        this.budget = budget;
        this.accounts = accounts;
        this.flushCaches = flushCaches;
    }

    /** Adds a source for the rest of the task's life. An exclusive one must be added before the task opens. */
    void add(WorkSource source) {
        all = Stream.concat(Arrays.stream(all), Stream.of(source))
                .sorted(Comparator.comparing(WorkSource::precedence))
                .toArray(WorkSource[]::new);
        beforeRecords = with(Precedence.BEFORE_RECORDS).toArray(WorkSource[]::new);
        betweenRecords = with(Precedence.BETWEEN_RECORDS).toArray(WorkSource[]::new);
    }

    private Stream<WorkSource> with(Precedence precedence) {
        return Arrays.stream(all).filter(source -> source.precedence() == precedence);
    }

    /** Gives the task to the first exclusive source that has work, if any. Call it after each rewind. */
    void chooseExclusive() {
        exclusive = with(Precedence.EXCLUSIVE)
                .filter(WorkSource::holdsInput)
                .findFirst()
                .orElse(null);
        context.clocks().hold(exclusive != null);
    }

    boolean hasExclusive() {
        return exclusive != null;
    }

    /** Returns whether a source can run a unit now, or the exclusive one must give the task back. It can finish without a unit. */
    boolean isDue(long nowMs) {
        if (exclusive != null && !exclusive.holdsInput()) {
            return true;
        }
        for (WorkSource source : all) {
            if (mayRun(source, nowMs)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayRun(WorkSource source, long nowMs) {
        return switch (source.precedence()) {
            case EXCLUSIVE -> source.equals(exclusive) && source.isDue(nowMs) && !isGraphFull();
            case BEFORE_RECORDS ->
                exclusive == null && source.isDue(nowMs) && !context.clocks().isPaused() && !isGraphFull();
            case BETWEEN_RECORDS -> source.isDue(nowMs);
        };
    }

    /** Returns the lowest {@link WorkSource#untilDueMs}. */
    long untilDueMs() {
        long lowest = Long.MAX_VALUE;
        for (WorkSource source : all) {
            lowest = Math.min(lowest, source.untilDueMs());
        }
        return lowest;
    }

    boolean holdsInput() {
        return exclusive != null || anyHoldsInput(beforeRecords) || isGraphFull();
    }

    boolean oweResults() {
        for (WorkSource source : all) {
            if (source.owesResults()) {
                return true;
            }
        }
        return false;
    }

    private boolean isGraphFull() {
        return anyHoldsInput(betweenRecords);
    }

    private static boolean anyHoldsInput(WorkSource[] sources) {
        for (WorkSource source : sources) {
            if (source.holdsInput()) {
                return true;
            }
        }
        return false;
    }

    /** Gives the turn to the exclusive source, and returns whether there is one. Others run only to make room for its units. */
    boolean runExclusive(long nowMs, long deadlineMs) {
        WorkSource source = exclusive;
        if (source == null) {
            return false;
        }
        do {
            if (mayRun(source, nowMs)) {
                accounts.runNextOf(source);
            } else if (runBetweenRecords()) {
                flushCaches.run();
            } else {
                break;
            }
        } while (makeRoom(deadlineMs) && source.holdsInput());
        chooseExclusive();
        return true;
    }

    /** Runs the units that precede a turn's input, and returns whether the turn and the transaction have room for that. */
    boolean runBeforeRecords(long nowMs, long deadlineMs) {
        for (WorkSource source : beforeRecords) {
            while (mayRun(source, nowMs)) {
                tables.forwardQueued();
                accounts.runNextOf(source);
                if (!makeRoom(deadlineMs)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Flushes the caches if they are full, and returns whether the turn and the transaction have room for another unit. */
    private boolean makeRoom(long deadlineMs) {
        if (budget.isCacheFull()) {
            flushCaches.run();
        }
        return !budget.isFull() && context.clock().monotonicMs() < deadlineMs;
    }

    /** Runs a unit that precedes the next input record, and returns whether there was one. */
    boolean runBetweenRecords() {
        for (WorkSource source : betweenRecords) {
            if (accounts.runNextOf(source)) {
                return true;
            }
        }
        return false;
    }

    /** Describes the wait of the first source that has one. */
    Optional<OperatorWait> describeWait(UnaryOperator<String> labels) {
        for (WorkSource source : all) {
            Optional<OperatorWait> wait = source.describeWait(labels);
            if (wait.isPresent()) {
                return wait;
            }
        }
        return Optional.empty();
    }

    void close() {
        Arrays.stream(all).forEach(WorkSource::close);
    }
}
