package io.streamwright.log.simulated;

import io.streamwright.loop.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The manual clock of a simulation, with the actions that are planned and the events that have happened. */
public final class Timeline implements Clock {
    private static final long EPOCH_MS = 1_700_000_000_000L;

    private final PriorityQueue<Action> actions =
            new PriorityQueue<>(Comparator.comparingLong(Action::timeMs).thenComparingLong(Action::number));
    private final List<String> events = new ArrayList<>();

    private long elapsedMs;
    private long planned;
    private long workedMs;

    public long elapsedMs() {
        return elapsedMs;
    }

    /** Runs an action once this much time has elapsed. */
    public void at(long timeMs, Runnable action) {
        actions.add(new Action(timeMs, planned++, action));
    }

    public void after(long delayMs, Runnable action) {
        at(elapsedMs + delayMs, action);
    }

    /** Returns when the next action is due; {@link Long#MAX_VALUE} if none is planned. */
    public long nextActionMs() {
        return actions.isEmpty() ? Long.MAX_VALUE : actions.peek().timeMs;
    }

    /** Moves the clock, and runs the actions that are then due. */
    public void advance(long durationMs) {
        elapsedMs += durationMs;
        while (nextActionMs() <= elapsedMs) {
            actions.remove().action.run();
        }
    }

    /** Moves the clock while slow code runs. Actions wait for the next {@link #advance}. */
    public void spend(long durationMs) {
        elapsedMs += durationMs;
    }

    /** Runs code whose {@link #work} holds up no other thread. */
    public boolean onOtherCores(BooleanSupplier code) {
        try {
            return code.getAsBoolean();
        } finally {
            workedMs = 0;
        }
    }

    /** Lets time pass only for a stopwatch of the code that runs {@link #onOtherCores}. */
    void work(long durationMs) {
        workedMs += durationMs;
    }

    /** Records an event for the report of a failure. */
    public void note(Object event) {
        events.add(elapsedMs + ": " + event);
    }

    public List<String> events() {
        return List.copyOf(events);
    }

    @Override
    public long nowMs() {
        return EPOCH_MS + elapsedMs;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(elapsedMs + workedMs);
    }

    @Override
    public long monotonicMs() {
        return elapsedMs;
    }

    @Override
    public void sleep(long durationMs) {
        long endMs = elapsedMs + durationMs;
        SimulatedThread.await(() -> elapsedMs >= endMs);
    }

    @Override
    public void await(CompletableFuture<?> event, long maxMs) {
        long endMs = elapsedMs + maxMs;
        SimulatedThread.await(() -> event.isDone() || elapsedMs >= endMs);
    }

    private record Action(long timeMs, long number, Runnable action) {}
}
