package io.streamwright.task;

import io.streamwright.task.graph.WorkUnits.EarlierEffects;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.rollback.TransactionalState;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the input records whose timestamps have fired timers. Those fire before the record runs, but are its effects.
 *
 * <p>Confined to the task's thread.
 */
final class FiredTimers implements TransactionalState {
    // The offset of the last such record of each input.
    private final Map<InputQueue, Long> uncommitted = new HashMap<>();
    private final Map<InputQueue, Long> sealed = new HashMap<>();

    void byNextOf(InputQueue queue) {
        uncommitted.put(queue, queue.consumedOffset());
    }

    EarlierEffects of(InputQueue queue, long offset) {
        if (Long.valueOf(offset).equals(sealed.get(queue))) {
            return EarlierEffects.LASTING;
        }
        return Long.valueOf(offset).equals(uncommitted.get(queue)) ? EarlierEffects.UNCOMMITTED : EarlierEffects.NONE;
    }

    @Override
    public void sealed() {
        sealed.putAll(uncommitted);
        uncommitted.clear();
    }

    @Override
    public void rewound() {
        uncommitted.clear();
    }
}
