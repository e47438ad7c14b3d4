package io.streamwright.transaction.committer;

import com.google.common.collect.Lists;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.LoopThread;
import io.streamwright.loop.Signal;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The committers of an instance and their threads. Their number is fixed, so threads, connections
 * and requests do not grow with the tasks.
 *
 * <p>Thread-safe.
 */
public final class Committers implements AutoCloseable {
    /** The number of producers. */
    public static final int COUNT = CommitQueue.Lane.values().length;

    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    private final CommitterResources resources;
    private final BufferBudget budget;
    private final CommitQueue queue;
    private final TaskOpenings openings;
    private final Signal openingsSignal = new Signal();
    private final List<Signal> committerSignals = new ArrayList<>();
    private final List<Loop> loops = new ArrayList<>();
    private final List<LoopThread> threads = new CopyOnWriteArrayList<>();

    // Volatile: set by the closing thread.
    private volatile boolean closed;

    /** Creates the committers, which do nothing before {@link #start}. */
    public Committers(CommitterResources resources) {
        this.resources = resources;
        CommitterSettings settings = resources.settings();
        this.budget = new BufferBudget(settings.bufferBytes(), settings.overflowDirectory());
        this.queue = new CommitQueue(
                resources::nowMs, committer -> committerSignals.get(committer).raise());
        this.openings = new TaskOpenings(resources, openingsSignal::raise);
        loops.add(new Loop("openings", openings, openingsSignal));
        loops.add(new Loop("fencing", new DepartedInstances(resources), new Signal()));
        var stallLimit = new StallLimit(settings.transactionTimeout());
        var deletedInputs = new DeletedInputs(resources.topics());
        for (int number = 0; number < COUNT; number++) {
            Signal signal = new Signal();
            committerSignals.add(signal);
            loops.add(new Loop(
                    "committer-" + number,
                    new Committer(number, resources, queue, openings, deletedInputs, stallLimit, signal::raise),
                    signal));
        }
    }

    /**
     * Starts the threads. Opening the transactional ids ends the transactions of an earlier run of this instance.
     *
     * @param fatal receives an {@code Error} of a thread, such as from a producer interceptor
     */
    public void start(String threadPrefix, Consumer<RuntimeException> fatal) {
        for (Loop loop : loops) {
            String name = threadPrefix + "-" + loop.name();
            threads.add(LoopThread.start(name, () -> run(name, loop, fatal)));
        }
    }

    private void run(String name, Loop loop, Consumer<RuntimeException> fatal) {
        while (!closed) {
            try {
                long dueMs = loop.machine().step(resources.nowMs());
                long nowMs = resources.nowMs();
                if (dueMs > nowMs) {
                    loop.signal().await(dueMs == SteppedLoop.NEVER ? Long.MAX_VALUE : dueMs - nowMs);
                }
            } catch (Throwable e) { // the loop goes on, because closing tasks wait for it
                var failure = new StreamsException("thread " + name + " failed: " + e, e);
                fatal.accept(failure);
                loop.machine().reset(failure);
                loop.signal().await(resources.errors().retryBackoffMs());
            }
        }
        loop.machine().reset(new IllegalStateException("the application is closed"));
    }

    /** Returns the writer for a task that this instance has just been assigned. */
    public TaskWriter writerFor(TaskId task) {
        return new GroupedWriter(
                task,
                resources.membership().memberSince(),
                resources.settings().idPrefix(resources.settings().instance()) + "*",
                queue,
                openings,
                () -> new RecordBuffer(budget, resources.support()::recordCheck));
    }

    public Gathering gathering() {
        return queue.gathering();
    }

    /** Returns the transactional ids. */
    public Set<String> transactionalIds() {
        return resources.settings().transactionalIds(resources.settings().instance());
    }

    /** Returns whether a transactional id has yet to be opened, which ends the transaction that its last producer left. */
    public boolean isOpening() {
        return openings.openProducers() < COUNT;
    }

    /** Returns the heap that the tasks' uncommitted records use. */
    public long bufferedBytes() {
        return budget.usedBytes();
    }

    /** Ends the threads, once the tasks are closed. A thread that is waiting for the log ends later. */
    @Override
    public void close() {
        closed = true;
        loops.forEach(loop -> loop.signal().raise());
        long endMs = resources.nowMs() + CLOSE_LIMIT.toMillis();
        threads.forEach(thread -> thread.join(Duration.ofMillis(endMs - resources.nowMs())));
    }

    /** Returns the state machines, for a simulation that drives them in place of the threads. */
    List<SteppedLoop> machines() {
        return Lists.transform(loops, Loop::machine);
    }

    private record Loop(String name, SteppedLoop machine, Signal signal) {}
}
