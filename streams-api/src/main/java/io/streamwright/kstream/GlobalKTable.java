package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * A table that is fully replicated to every instance of the application.
 *
 * <p>The committed records of all partitions are loaded before stream processing starts. After that, the table is
 * updated independently of the tasks. A stream can therefore join it on any key, without co-partitioning. Lookups see
 * the row that is current at processing time, regardless of timestamps. See {@link KStream#join(GlobalKTable,
 * KeyValueMapper, ValueJoiner)}.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public interface GlobalKTable<K extends @Nullable Object, V extends @Nullable Object> {

    /** Returns the name of the table's store, given or generated. */
    String queryableStoreName();
}
