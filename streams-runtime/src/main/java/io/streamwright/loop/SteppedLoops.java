package io.streamwright.loop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Steps the machines on the caller's thread, to which it is confined. Times are milliseconds of a monotonic clock. */
public final class SteppedLoops implements Loops {
    private final List<Loop> loops = new CopyOnWriteArrayList<>();

    @Override
    public void start(String name, SteppedLoop machine, Signal signal) {
        loops.add(new Loop(name, machine, signal));
    }

    /** Takes one step of each machine that is due or was woken, and returns whether one had work rather than a timer. */
    public boolean step(long nowMs) {
        boolean worked = false;
        for (Loop loop : loops) {
            boolean hasWork = loop.signal.take() || loop.dueMs == SteppedLoop.AT_ONCE;
            if (hasWork || loop.dueMs <= nowMs) {
                loop.dueMs = loop.machine.step(nowMs);
                worked |= hasWork || loop.dueMs == SteppedLoop.AT_ONCE;
            }
            if (loop.dueMs == SteppedLoop.ENDED) {
                end(loop);
            }
        }
        return worked;
    }

    /** Returns when the first machine is due; {@link Long#MAX_VALUE} if all wait to be woken. */
    public long nextDueMs() {
        return loops.stream().mapToLong(loop -> loop.dueMs).min().orElse(SteppedLoop.NEVER);
    }

    private void end(Loop loop) {
        loops.remove(loop);
        loop.machine.reset(new IllegalStateException(loop.name + " is closed"));
    }

    @Override
    public void close() {
        loops.forEach(this::end);
    }

    private static final class Loop {
        private final String name;
        private final SteppedLoop machine;
        private final Signal signal;
        private long dueMs = SteppedLoop.AT_ONCE;

        Loop(String name, SteppedLoop machine, Signal signal) {
            this.name = name;
            this.machine = machine;
            this.signal = signal;
        }
    }
}
