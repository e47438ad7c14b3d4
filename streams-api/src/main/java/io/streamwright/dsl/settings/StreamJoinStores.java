package io.streamwright.dsl.settings;

import java.util.Optional;

/**
 * The stores of a stream-stream join.
 *
 * @param pending the shared store of records that have no match yet; empty for an inner join
 */
public record StreamJoinStores(Materialization left, Materialization right, Optional<Materialization> pending) {}
