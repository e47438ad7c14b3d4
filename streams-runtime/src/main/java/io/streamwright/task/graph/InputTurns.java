package io.streamwright.task.graph;

import io.streamwright.task.input.InputQueue;
import java.util.Collection;

/** Lets a long {@link WorkSource} and the queued input of its task take turns. Confined to the task's thread. */
public final class InputTurns {
    private static final long TURN_MS = 10;

    private final Collection<InputQueue> queues;

    private boolean isInputsTurn;
    private long turnEndMs = Long.MIN_VALUE;

    public InputTurns(Collection<InputQueue> queues) {
        this.queues = queues;
    }

    /** Returns whether the source may run now, because it is its turn or no record is queued. */
    public boolean allowWork(long nowMs) {
        if (nowMs >= turnEndMs) {
            isInputsTurn = !isInputsTurn;
            turnEndMs = nowMs + TURN_MS;
        }
        return !(isInputsTurn && queues.stream().anyMatch(queue -> queue.size() > 0));
    }
}
