package io.streamwright.topology;

/**
 * An operator that keeps nothing of a record outside its stores, its clock and its table's cache. The {@link UndoLog} covers
 * those, so a skipped record that has passed through it needs no rewind.
 */
public interface Undoable {
    /** Returns whether that holds for this instance. Called after {@code init}. */
    default boolean isUndoable() {
        return true;
    }
}
