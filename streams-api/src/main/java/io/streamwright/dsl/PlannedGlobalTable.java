package io.streamwright.dsl;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.GlobalKTable;
import io.streamwright.settings.Strictness;
import org.jspecify.annotations.Nullable;

/** Implements {@link GlobalKTable} as a reference to its store. */
record PlannedGlobalTable<K extends @Nullable Object, V extends @Nullable Object>(
        PlanRecorder recorder, String queryableStoreName) implements GlobalKTable<K, V> {

    /**
     * Returns the store name of a global table.
     *
     * @throws IllegalArgumentException if the table belongs to another builder
     */
    static String storeOf(PlanRecorder recorder, GlobalKTable<?, ?> table) {
        if (requireNonNull(table, "global table cannot be null") instanceof PlannedGlobalTable<?, ?> planned
                && planned.recorder == recorder) {
            return planned.queryableStoreName;
        }
        Strictness.byDefault()
                .reject(new IllegalArgumentException(
                        "only a global table of the same StreamsBuilder can be joined, not " + table
                                + ": it belongs to another topology"));
        return requireNonNull(table.queryableStoreName(), "the global table has no store");
    }
}
