package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Computes a join result from the keys and values of a stream record and a global table row.
 *
 * <p>Must be thread-safe: any worker thread may call it. It may be called again for the same record after an abort.
 *
 * @param <StreamKey> the keys of the stream
 * @param <TableKey> the keys of the table
 * @param <StreamValue> the values of the stream
 * @param <TableValue> the values of the table
 * @param <VOut> the results
 */
@FunctionalInterface
public interface ValueJoinerWithStreamAndMappedKey<
        StreamKey extends @Nullable Object,
        TableKey extends @Nullable Object,
        StreamValue extends @Nullable Object,
        TableValue extends @Nullable Object,
        VOut extends @Nullable Object> {

    /**
     * Returns the joined value.
     *
     * @param streamKey must not be modified
     * @param tableKey the lookup key from the key selector; can be null only in a left join
     * @param tableValue null for an unmatched record in a left join
     */
    VOut apply(StreamKey streamKey, TableKey tableKey, StreamValue streamValue, TableValue tableValue);
}
