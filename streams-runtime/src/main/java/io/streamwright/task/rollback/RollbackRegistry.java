package io.streamwright.task.rollback;

import java.util.ArrayList;
import java.util.List;

/**
 * Passes each seal, commit and rewind of a task to all of its {@link TransactionalState}.
 *
 * <p>Confined to the task's thread.
 */
public final class RollbackRegistry {
    private final List<TransactionalState> states = new ArrayList<>();

    /** Registers a state for the life of the task, and returns it. */
    public <S extends TransactionalState> S register(S state) {
        states.add(state);
        return state;
    }

    public void sealed() {
        states.forEach(TransactionalState::sealed);
    }

    public void committed() {
        states.forEach(TransactionalState::committed);
    }

    public void rewound() {
        states.forEach(TransactionalState::rewound);
    }
}
