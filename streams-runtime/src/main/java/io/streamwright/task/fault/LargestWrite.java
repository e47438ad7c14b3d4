package io.streamwright.task.fault;

import io.streamwright.task.rollback.TransactionalState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The largest store write or output since the last commit. Both reach the log at the commit, when no unit of work is running,
 * so this tells whose record was too large.
 *
 * <p>Confined to the task's thread.
 */
public final class LargestWrite implements TransactionalState {
    private int sizeBytes;
    private @Nullable Object unit;

    public void written(int bytes) {
        if (bytes > sizeBytes) {
            sizeBytes = bytes;
            unit = null;
        }
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    /** Notes a unit during which the write was made. The first is the innermost. */
    public void madeIn(Object id) {
        if (unit == null) {
            unit = id;
        }
    }

    /** Returns the id of the result or timer that made the write; empty for an input record. */
    Optional<Object> unit() {
        return Optional.ofNullable(unit);
    }

    @Override
    public void committed() {
        rewound();
    }

    @Override
    public void rewound() {
        sizeBytes = 0;
        unit = null;
    }
}
