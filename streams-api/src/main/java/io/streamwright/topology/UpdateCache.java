package io.streamwright.topology;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The updates of a table that wait to be forwarded, one for each row. A skipped record's changes to it are undone.
 *
 * <p>Confined to the task's thread.
 */
public interface UpdateCache<K, V> {
    /**
     * Makes an update the latest one. If its row has a waiting update, it replaces that, but keeps its {@link HeldUpdate#before}.
     *
     * @return whether the row had none
     */
    boolean merge(HeldUpdate<K, V> update);

    /** Returns the waiting update of the row with the same id; null if there is none. */
    @Nullable
    HeldUpdate<K, V> find(StoredRow<K, V> row);

    /** Replaces the new row of each waiting update by another form of the same value, in the order of their last writes. */
    void replaceRows(UnaryOperator<StoredRow<K, V>> replace);

    /**
     * Passes on the waiting updates in the order of their last writes. Each stops waiting before the action gets it. An update that the
     * action adds waits for the next call, unless it is merged into one that is still to come and has not spilled to disk.
     */
    void drain(Consumer<HeldUpdate<K, V>> action);
}
