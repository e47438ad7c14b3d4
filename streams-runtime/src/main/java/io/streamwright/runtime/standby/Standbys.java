package io.streamwright.runtime.standby;

import io.streamwright.log.LogClient;
import io.streamwright.loop.LoopThread;
import io.streamwright.processor.TaskId;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The copies that this instance keeps of other instances' tasks. Their loop begins with the first of them.
 *
 * <p>Thread-safe.
 */
public final class Standbys {
    private final String name;
    private final LogClient log;
    private final StandbySupport support;
    private final Predicate<String> joins;
    private @Nullable StandbyLoop loop;
    private boolean closed;

    /**
     * Makes it without a loop.
     *
     * @param name that of its thread
     * @param log where the changelogs are
     * @param support the application around it
     * @param joins told the loop's name before it begins; returns false if the application is ending
     */
    public Standbys(String name, LogClient log, StandbySupport support, Predicate<String> joins) {
        this.name = name;
        this.log = log;
        this.support = support;
        this.joins = joins;
    }

    /** Returns the name of its thread. */
    public String name() {
        return name;
    }

    /**
     * From now on these tasks are followed, and no others. One that is still open elsewhere in this process is taken up when it is
     * closed.
     */
    public synchronized void follow(Set<TaskId> tasks) {
        StandbyLoop running = loop;
        if (running == null) {
            if (tasks.isEmpty() || closed || !joins.test(name)) {
                return;
            }
            running = made();
            loop = running;
            LoopThread.startLasting(name, running::run);
        }
        running.follow(tasks);
    }

    private StandbyLoop made() {
        try {
            return new StandbyLoop(name, log, support);
        } catch (Throwable e) {
            support.supervisor().ended(name, null); // else the application would wait for it when it ends
            throw e;
        }
    }

    /**
     * A task is to be run here, and is followed no longer.
     *
     * @param then called when its stores are closed, if they were open; by this thread or the loop's
     */
    public void release(TaskId task, Runnable then) {
        StandbyLoop running;
        synchronized (this) {
            running = loop;
        }
        if (running == null) {
            then.run();
        } else {
            running.release(task, then);
        }
    }

    /** Makes the loop close what it has and end, if there is one. */
    public synchronized void requestClose() {
        closed = true;
        if (loop != null) {
            loop.requestClose();
        }
    }

    /** Returns whether the calling thread is the loop's. */
    public synchronized boolean isCurrent() {
        return loop != null && loop.isCurrent();
    }
}
