package io.streamwright.task.input;

import io.streamwright.loop.Clock;
import io.streamwright.task.rollback.TransactionalState;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Tells up to which wall-clock time a task has processed its input, by noting the end offsets and waiting for them.
 *
 * <p>Confined to the task's thread.
 */
public final class CatchUp implements TransactionalState {
    private final TaskInputs inputs;
    private final Clock clock;

    /** The end offsets at {@link #notedAtMs}, until they are all consumed. */
    private final Map<InputQueue, Long> endOffsets = new HashMap<>();

    private long notedAtMs;
    private long caughtUpAtMs = Long.MIN_VALUE;

    public CatchUp(TaskInputs inputs, Clock clock) {
        this.inputs = inputs;
        this.clock = clock;
    }

    /** Returns whether the input that existed at a time in the past is processed. Ask again until it is. */
    public boolean hasReached(long wallClockMs) {
        settle();
        if (caughtUpAtMs < wallClockMs && endOffsets.isEmpty()) {
            noteEndOffsets();
            settle();
        }
        return caughtUpAtMs >= wallClockMs;
    }

    private void noteEndOffsets() {
        notedAtMs = clock.nowMs();
        for (InputQueue queue : inputs.queues().all()) {
            OptionalLong lag = inputs.lag(queue);
            if (lag.isEmpty()) {
                endOffsets.clear();
                return;
            }
            endOffsets.put(queue, queue.fetchedOffset() + lag.getAsLong());
        }
    }

    private void settle() {
        if (!endOffsets.isEmpty()
                && endOffsets.entrySet().stream().allMatch(end -> end.getKey().consumedOffset() >= end.getValue())) {
            endOffsets.clear();
            caughtUpAtMs = notedAtMs;
        }
    }

    @Override
    public void rewound() {
        endOffsets.clear();
        caughtUpAtMs = Long.MIN_VALUE;
    }
}
