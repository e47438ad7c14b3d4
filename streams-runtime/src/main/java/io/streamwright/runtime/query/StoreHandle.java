package io.streamwright.runtime.query;

import io.streamwright.store.view.TaskView;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A handle for querying one store of one task.
 *
 * @param stale whether reads are allowed during restoration
 */
record StoreHandle(TaskView view, String store, boolean stale) {

    /** Runs a query against a single commit of the store. */
    @SuppressWarnings("unchecked") // The caller knows the store's kind.
    <S, R extends @Nullable Object> R ask(Function<S, R> query) {
        return view.<R>ask(store, stale, opened -> query.apply((S) opened)).value();
    }
}
