package io.streamwright.runtime.standby;

import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.LoopThread;
import io.streamwright.processor.TaskId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** This instance's standby tasks. Their thread starts when the first one is assigned. Thread-safe. */
public final class Standbys {
    private final String name;
    private final EngineLog log;
    private final StandbySupport support;
    private @Nullable StandbyLoop loop;
    private boolean closed;

    public Standbys(String name, EngineLog log, StandbySupport support) {
        this.name = name;
        this.log = log;
        this.support = support;
    }

    /** Returns the name of the standby thread. */
    public String name() {
        return name;
    }

    /** Replaces the assigned standby tasks. One that is still open on a worker starts after it has closed there. */
    public synchronized void follow(Set<TaskId> tasks) {
        StandbyLoop running = loop;
        if (running == null) {
            if (tasks.isEmpty() || closed || !support.supervisor().tryAddThread(name)) {
                return;
            }
            running = createLoop();
            loop = running;
            LoopThread.startLasting(name, running::run);
        }
        running.follow(tasks);
    }

    private StandbyLoop createLoop() {
        try {
            return new StandbyLoop(name, log, support);
        } catch (Throwable e) {
            support.supervisor().threadEnded(name, null); // else the application would wait for it when it ends
            throw e;
        }
    }

    /** Asks the standby, if any, of a task that becomes active here to close and give back its directory. */
    public synchronized void promote(TaskId task) {
        if (loop != null) {
            loop.promote(task);
        }
    }

    /** Asks the standby thread, if started, to close its tasks and stop. */
    public synchronized void requestClose() {
        closed = true;
        if (loop != null) {
            loop.requestClose();
        }
    }

    /** Returns whether the caller runs on the standby thread. */
    public synchronized boolean isCurrent() {
        return loop != null && loop.isCurrent();
    }
}
