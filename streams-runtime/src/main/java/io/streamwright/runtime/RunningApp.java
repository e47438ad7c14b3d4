package io.streamwright.runtime;

import io.streamwright.ThreadMetadata;
import io.streamwright.log.client.EngineLog;
import io.streamwright.runtime.query.MetadataQueries;
import io.streamwright.runtime.status.ProgressMeter;
import java.util.Optional;
import java.util.Set;

/** An instance whose {@link InstanceStart} has succeeded. Thread-safe. */
final class RunningApp {
    private static final long ASSIGNMENT_WAIT_MS = 10_000;
    private static final long ASSIGNMENT_CHECK_MS = 5;

    private final InstanceParts parts;
    private final AppServices services;
    private final Engine engine;
    private final WorkerPool workers;
    private final InstanceThreads.GlobalThread globalThread;
    private final Runnable limitations;

    // Volatile: set by the thread that starts the workers.
    private volatile boolean hasStartedWorkers;

    RunningApp(InstanceParts parts, InstanceThreads.GlobalThread globalThread, Runnable limitations) {
        this.parts = parts;
        this.engine = parts.engine();
        this.services = engine.services();
        this.workers = parts.workers();
        this.globalThread = globalThread;
        this.limitations = limitations;
    }

    /** Restores any global stores in the background, and then starts the workers and asks the group for tasks. */
    void start() {
        parts.pollReplays();
        engine.globalLoop()
                .ifPresentOrElse(
                        loop -> globalThread.start(loop, this::startWorkers, workers::abandon), this::startWorkers);
    }

    private void startWorkers() {
        if (services.supervisor().isActive()) {
            parts.joined().participant().begin(workers);
            parts.joined().membership().requestRound();
        }
        workers.start();
        hasStartedWorkers = true;
        services.board().signal();
    }

    /**
     * Waits a limited time for the assignment that {@link #start} has requested, so that queries know where the stores are. Does not
     * wait for global stores, which come first.
     */
    void awaitAssignment() {
        long untilMs = services.clock().monotonicMs() + ASSIGNMENT_WAIT_MS;
        while (engine.globalLoop().isEmpty()
                && services.localTasks().active().isEmpty()
                && services.supervisor().isActive()
                && services.clock().monotonicMs() < untilMs) {
            services.clock().sleep(ASSIGNMENT_CHECK_MS);
        }
    }

    /** Returns whether the workers were started, which happens when the global stores are restored. */
    boolean hasStartedWorkers() {
        return hasStartedWorkers;
    }

    /** Says which optional features are off. That takes many requests, so call it after {@link #start}. */
    void logLimitations() {
        limitations.run();
    }

    InstanceParts parts() {
        return parts;
    }

    int applicationTasks() {
        return workers.applicationTasks();
    }

    EngineLog log() {
        return engine.log();
    }

    AppProgress progress() {
        int globalTasks = engine.globalLoop().isPresent() ? 1 : 0;
        return new ProgressMeter(
                        services.board(),
                        log(),
                        () -> workers.held().size() + globalTasks,
                        engine.writers().committers()::mayHoldBackOutput,
                        engine.upstream(),
                        engine.repartitionTopics(),
                        engine.replays(),
                        ends -> parts.followers()
                                .original()
                                .map(offsets -> offsets.readableEnds(ends))
                                .orElse(ends))
                .read();
    }

    Set<ThreadMetadata> threads(MetadataQueries metadata) {
        return metadata.workers(
                workers.assignment(), log(), services.settings().identity().clientId());
    }

    Optional<String> addWorker() {
        return workers.add();
    }

    void addInitialWorkers(int count) {
        workers.resize(workers.targetWorkers() + count);
    }

    Optional<WorkerPool.Removal> removeWorker() {
        return workers.remove();
    }

    void wakeWorkers() {
        workers.wakeup();
    }

    boolean isOwnThread() {
        return workers.hasCurrentThread()
                || engine.globalLoop().filter(GlobalLoop::isCurrent).isPresent()
                || parts.standbys().isCurrent();
    }

    /** Asks all instances to shut down, through a rebalance. */
    void shutDownGroup(String reason) {
        parts.joined().participant().requestShutdown(reason);
        parts.joined().membership().requestRound();
    }

    /** Asks this instance's threads to commit and end. */
    void requestClose() {
        workers.requestClose();
        parts.standbys().requestClose();
        engine.globalLoop().ifPresent(GlobalLoop::requestClose);
    }
}
