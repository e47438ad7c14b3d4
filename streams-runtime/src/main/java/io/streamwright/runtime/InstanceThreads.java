package io.streamwright.runtime;

import io.streamwright.loop.BlockingCalls;
import io.streamwright.loop.LoopThread;
import io.streamwright.loop.Loops;
import io.streamwright.loop.ThreadedLoops;
import io.streamwright.task.graph.SharedWork;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Where an instance runs its work. Apart from the log and the clock, only this differs between production and a simulation.
 *
 * @param loops runs the committers, and the loops that follow orders and other instances
 * @param periodic runs the {@link PeriodicJobs}, which end first
 * @param background runs requests that may block
 * @param work runs the blocking functions and sinks of the topology
 * @param workers runs a worker until it ends
 */
record InstanceThreads(
        Loops loops,
        Loops periodic,
        Executor background,
        SharedWork work,
        Consumer<Worker> workers,
        GlobalThread global) {

    /** Gives each loop and each blocking call a thread. None exists yet. */
    static InstanceThreads open(AppServices services, Cleanup cleanup) {
        String prefix = services.settings().workers().namePrefix();
        var background = new BlockingCalls(services.threadName("background"));
        cleanup.add(background::close);
        return new InstanceThreads(
                new ThreadedLoops(prefix, services.clock(), services.supervisor()::fatal),
                new ThreadedLoops(prefix, services.clock(), services.supervisor()::fatal),
                background,
                SharedWork.withThreads(),
                worker -> LoopThread.startLasting(worker.name(), worker::run),
                GlobalLoop::start);
    }

    /** Runs the loop of the global stores, as {@link GlobalLoop#start} describes. */
    interface GlobalThread {
        void start(GlobalLoop loop, Runnable startWorkers, Runnable abandonWorkers);
    }
}
