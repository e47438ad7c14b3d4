package io.streamwright.dsl.operator.window;

import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.Merger;
import io.streamwright.kstream.Reducer;
import org.jspecify.annotations.Nullable;

/**
 * Initializes and merges session aggregates.
 *
 * @param initial returns the initial aggregate, or null to start from the first value
 * @param merger merges two aggregates, of which the first may be the initial one
 */
public record SessionMerge<K, A>(Initializer<@Nullable A> initial, Merger<? super K, @Nullable A> merger) {

    /** Uses the user's initializer and merger. */
    @SuppressWarnings({"unchecked", "NullAway"}) // a merger must accept null if it or the initializer returns null
    public static <K, A> SessionMerge<K, A> aggregating(Initializer<A> initializer, Merger<? super K, A> merger) {
        return new SessionMerge<>((Initializer<@Nullable A>) initializer, (Merger<? super K, @Nullable A>) merger);
    }

    /** Merges sessions with the reducer, starting from null. */
    public static <K, A> SessionMerge<K, A> reducing(Reducer<A> reducer) {
        Initializer<@Nullable A> nothing = () -> null;
        Merger<K, @Nullable A> merger = (_, one, two) -> one == null || two == null ? two : reducer.apply(one, two);
        return new SessionMerge<>(nothing, merger);
    }
}
