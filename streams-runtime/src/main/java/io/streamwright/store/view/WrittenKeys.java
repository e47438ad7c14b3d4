package io.streamwright.store.view;

import io.streamwright.store.committed.KeyRange;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** The keys that a transaction has written to a store, or deleted there. */
public interface WrittenKeys {
    boolean contains(Bytes key);

    /** Returns the lowest key of a range that passes a filter; null if there is none. */
    @Nullable
    Bytes first(KeyRange range, Predicate<Bytes> filter);

    /** Returns the lowest key of a range; null if there is none. */
    default @Nullable Bytes first(KeyRange range) {
        return first(range, _ -> true);
    }
}
