package io.streamwright.runtime;

import io.streamwright.runtime.global.GlobalReader;
import io.streamwright.runtime.reading.RunLoop;
import java.util.concurrent.TimeUnit;

/**
 * Runs the reader of the global topics, and signals when tasks may start.
 *
 * <p>Confined to the global thread, except where noted.
 */
final class GlobalLoop {
    private final String name;
    private final GlobalReader reader;
    private final WorkerSupport support;
    private final RunLoop loop;
    // Volatile: set by the closing thread.
    private volatile boolean closeRequested;

    private boolean workersStarted;

    GlobalLoop(String name, GlobalReader reader, WorkerSupport support) {
        this.name = name;
        this.reader = reader;
        this.support = support;
        this.loop = new RunLoop(name, LoopSupervisor.of(support));
    }

    String name() {
        return name;
    }

    /** Asks the loop to stop. Thread-safe. */
    void requestClose() {
        closeRequested = true;
        reader.wakeup();
    }

    /** Returns whether the calling thread is the loop's. Thread-safe. */
    boolean isCurrent() {
        return loop.isCurrent();
    }

    /**
     * Runs until a close is requested. Never throws.
     *
     * @param whenReady called once, when all global stores are restored
     * @param otherwise called instead if the loop stops before that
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
