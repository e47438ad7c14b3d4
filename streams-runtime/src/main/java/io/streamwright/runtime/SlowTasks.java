package io.streamwright.runtime;

import com.google.common.math.LongMath;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the tasks that have recently made a worker of this instance hang.
 *
 * <p>Moving a task cures a hang that is due to the instance, such as a dead connection. If the record is the cause, a move
 * only discards the work on it. The two cannot be told apart, so <b>an instance gives a hung task away once</b>, and keeps
 * it when it comes back.
 *
 * <p>Thread-safe.
 */
final class SlowTasks {

    /** An hour by default: enough for a task to hang on several other instances before it returns. */
    private static final int REMEMBERED_POLL_INTERVALS = 12;

    private final Clock clock;
    private final long rememberedMs;
    private final Map<TaskId, Hang> hangs = new ConcurrentHashMap<>();

    SlowTasks(Clock clock, long maxPollIntervalMs) {
        this.clock = clock;
        this.rememberedMs = LongMath.saturatedMultiply(maxPollIntervalMs, REMEMBERED_POLL_INTERVALS);
    }

    void hangs(TaskId task) {
        hangs.compute(task, (_, last) -> new Hang(clock.monotonicMs(), last != null && last.hasReturned()));
    }

    void assigned(TaskId task) {
        hangs.replace(task, new Hang(clock.monotonicMs(), true));
    }

    boolean isSlow(TaskId task) {
        return hangs.containsKey(task);
    }

    /** Returns whether a task was assigned here again after it had hung. */
    boolean hasReturned(TaskId task) {
        Hang last = hangs.get(task);
        return last != null && last.hasReturned();
    }

    void forgetOldHangs() {
        hangs.values().removeIf(hang -> clock.monotonicMs() - hang.seenMs() >= rememberedMs);
    }

    private record Hang(long seenMs, boolean hasReturned) {}
}
