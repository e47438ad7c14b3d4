package io.streamwright.runtime;

import io.streamwright.runtime.global.GlobalReader;
import io.streamwright.runtime.reading.RunLoop;
import java.util.concurrent.TimeUnit;

/**
 * Runs the reader of global topics on one thread, and says when tasks may begin.
 *
 * <p>Owner: its thread; others may ask it to close.
 */
final class GlobalLoop {
    private final String name;
    private final GlobalReader reader;
    private final WorkerSupport support;
    private final RunLoop loop;
    // Volatile: set by whoever closes the application, read each turn.
    private volatile boolean closeRequested;

    private boolean workersStarted;

    /**
     * Makes a loop.
     *
     * @param name its thread's name
     * @param reader does the work
     * @param support the application around it
     */
    GlobalLoop(String name, GlobalReader reader, WorkerSupport support) {
        this.name = name;
        this.reader = reader;
        this.support = support;
        this.loop = new RunLoop(name, LoopSupervisor.of(support));
    }

    String name() {
        return name;
    }

    /** Makes the loop end. Thread-safe. */
    void requestClose() {
        closeRequested = true;
        reader.wakeup();
    }

    /** Returns whether the calling thread is the loop's. Thread-safe. */
    boolean isCurrent() {
        return loop.isCurrent();
    }

    /**
     * Runs to the end: until it is asked to close. Never throws.
     *
     * @param whenReady called once, when all global stores are complete
     * @param otherwise called instead, if the loop ends before
     */
    void run(Runnable whenReady, Runnable otherwise) {
        loop.run(() -> {}, () -> closeRequested, () -> step(whenReady), () -> close(otherwise));
    }

    private void step(Runnable whenReady) {
        reader.step(TimeUnit.NANOSECONDS.toMillis(support.clock().nanoTime()));
        if (!workersStarted && reader.isReady()) {
            support.lifecycle().ready(name);
            workersStarted = true;
            whenReady.run();
        }
    }

    private void close(Runnable ifNeverReady) {
        try (reader) {
            if (!workersStarted) {
                ifNeverReady.run();
            }
        }
    }
}
