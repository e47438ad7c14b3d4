package io.streamwright.topology;

import java.util.function.ToLongFunction;

/**
 * How far the tasks that held an aggregation's keys before a rescale had come. A task that got keys from several starts at the
 * slowest of them, but a window that a faster one had closed stays closed for that task's keys.
 *
 * @param highest an upper bound for all keys
 */
public record FormerProgress<K>(long highest, ToLongFunction<K> ofKey) {
    /** The name of the aggregation's stream time. The other names are those of {@link OperatorNotes#logEmission}. */
    public static final String TIME = "time";

    /** The name of the time up to which final results are emitted. */
    public static final String CLOSED = "closed";

    /** The name of the number of results emitted up to that time, while some are left. */
    public static final String ROWS_DONE = "rows-done";

    public static <K> FormerProgress<K> none() {
        return new FormerProgress<>(Long.MIN_VALUE, _ -> Long.MIN_VALUE);
    }

    /** Returns the progress for a key, given that of its present task. */
    public long of(K key, long present) {
        return present >= highest ? present : Math.max(present, ofKey.applyAsLong(key));
    }
}
