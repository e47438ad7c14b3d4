package io.streamwright.topology;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The notes that a {@link RememberingNode} keeps of the rows that it has received. They commit with the task.
 *
 * <p>A note can be missing, as after an upgrade, and outdated after an edit of a savepoint. So an operator may send more because of a note,
 * but never less. Confined to the task's thread.
 */
public interface RowMemory {
    /** Returns whether a key has a note. */
    boolean has(Object key);

    /** Replaces the note of a key, and returns the former one. Null stands for none. */
    byte @Nullable [] replace(Object key, byte @Nullable [] note);

    /** Declares, in {@code init}, which note an existing row gets if it has none. Without this call, it gets an empty one. */
    void learnWith(BiFunction<Object, Object, byte @Nullable []> noteOfRow);

    /** Runs user code that only the notes need. An outage fails the transaction, and any other failure gives an empty result. */
    <T> Optional<T> unlessFailing(Supplier<Optional<T>> userCode);
}
