package io.streamwright.dsl.operator.streamjoin;

import org.jspecify.annotations.Nullable;

/**
 * A record's value as forwarded to the join processor.
 *
 * @param streamTimeMs the highest timestamp stored on the record's side, or -1; included because the join processor is
 *     connected only to the opposite side's window store
 */
public record Kept<V>(@Nullable V value, long streamTimeMs) {}
