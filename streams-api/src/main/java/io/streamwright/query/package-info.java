/**
 * Public API: interactive queries and their results, for {@code StreamsApp.query} (KIP-796).
 *
 * <p>Queries are immutable, and any thread may run them. May use {@code state} and {@code processor}.
 */
@NullMarked
package io.streamwright.query;

import org.jspecify.annotations.NullMarked;
