package io.streamwright.runtime;

import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.log.simulated.Timeline;
import io.streamwright.task.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Runs a cluster with the instances of all its {@link SimulatedApp}s. In each step of time, the cluster, the workers and the committers
 * take turns until none has anything left to do.
 */
final class Turns {
    static final long STEP_MS = 50;
    static final long MAX_WAIT_MS = 120_000;
    private static final long CALM_STEP_MS = 250;
    private static final int MAX_ROUNDS = 100_000;

    private final long seed;
    private final SplittableRandom random;
    private final SimulatedCluster cluster;
    private final Timeline timeline;
    private final List<SimulatedInstance> instances = new ArrayList<>();
    private final List<Runnable> checks = new ArrayList<>();

    private SimulatedInstance stepping;
    private boolean isInInstance;

    /** When the last commit, rebalance or disturbance was seen. */
    private long activeMs;

    Turns(long seed) {
        this.seed = seed;
        random = new SplittableRandom(seed);
        cluster = new SimulatedCluster(random.nextLong());
        timeline = cluster.timeline();
        cluster.beforeEachCommit(transaction -> activeMs = timeline.elapsedMs());
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    void add(SimulatedInstance instance) {
        instances.add(instance);
    }

    void remove(SimulatedInstance instance) {
        instances.remove(instance);
    }

    long seed() {
        return seed;
    }

    boolean isInInstance() {
        return isInInstance;
    }

    SimulatedInstance stepping() {
        return stepping;
    }

    void afterEachStep(Runnable check) {
        checks.add(check);
    }

    void runFor(long durationMs) {
        for (long endMs = timeline.elapsedMs() + durationMs; timeline.elapsedMs() < endMs; ) {
            step();
        }
    }

    void runUntil(String expectation, long maxWaitMs, BooleanSupplier condition) {
        for (long endMs = timeline.elapsedMs() + maxWaitMs; !condition.getAsBoolean(); step()) {
            if (timeline.elapsedMs() > endMs) {
                throw new AssertionError("waited " + maxWaitMs + " ms until " + expectation + "; the cluster is idle: "
                        + cluster.isIdle() + ", not steady: "
                        + instances.stream()
                                .filter(instance -> !instance.isSteady())
                                .map(instance -> instance + " "
                                        + instance.tasks().stream()
                                                .filter(task -> !task.isStarted())
                                                .map(Task::id)
                                                .toList())
                                .toList());
            }
        }
    }

    void runUntilQuiet(long quietMs) {
        runUntil("all actions have run", MAX_WAIT_MS, () -> timeline.nextActionMs() == Long.MAX_VALUE);
        instances.forEach(instance -> instance.background().dropDelays());
        activeMs = timeline.elapsedMs();
        // With a transaction for each record, the responses of a foreign-key join can take minutes.
        runUntil("the application stops committing", 5 * MAX_WAIT_MS, () -> {
            if (timeline.nextActionMs() != Long.MAX_VALUE) {
                activeMs = timeline.elapsedMs(); // such as a slow call, whose result or retry is still to come
            }
            return timeline.elapsedMs() >= Math.max(activeMs, cluster.lastRejectionMs()) + quietMs;
        });
    }

    void interruptWhen(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            step(condition);
        }
    }

    private void step() {
        step(() -> false);
    }

    private void step(BooleanSupplier isInterrupted) {
        boolean isCalm = timeline.elapsedMs() - activeMs > 2 * CALM_STEP_MS
                && timeline.nextActionMs() > timeline.elapsedMs() + CALM_STEP_MS;
        timeline.advance(isCalm ? CALM_STEP_MS : STEP_MS);
        for (int round = 0; takeTurns() && !isInterrupted.getAsBoolean(); round++) {
            if (round == MAX_ROUNDS) {
                throw new AssertionError("the instances never wait");
            }
        }
        if (!cluster.isIdle()
                || !instances.stream()
                        .allMatch(instance ->
                                instance.isSteady() && instance.background().isIdle())) {
            activeMs = timeline.elapsedMs();
        }
        checks.forEach(Runnable::run);
        instances.forEach(SimulatedInstance::stepBackground);
    }

    boolean takeTurns() {
        boolean worked = cluster.step();
        for (SimulatedInstance instance : instances) {
            stepping = instance;
            isInInstance = true;
            worked |= instance.step(random);
            isInInstance = false;
        }
        return worked;
    }
}
