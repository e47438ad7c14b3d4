package io.streamwright.task.rollback;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Passes each seal, commit and rewind of a task to all of its {@link TransactionalState}.
 *
 * <p>Confined to the task's thread.
 */
public final class RollbackRegistry {
    private final List<TransactionalState> states = new CopyOnWriteArrayList<>();

    /** Registers a state for the rest of the task's life, and returns it. A feature may wait with that until it is first used. */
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

    public void aborted() {
        states.forEach(TransactionalState::aborted);
    }

    public void rewound() {
        states.forEach(TransactionalState::rewound);
    }

    public void closed() {
        states.forEach(TransactionalState::closed);
    }
}
