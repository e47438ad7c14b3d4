/**
 * Internal: the read-only stores that interactive queries get, which combine the partitions of a store.
 *
 * <p>They run on the querying thread. May use the public packages.
 */
@NullMarked
package io.streamwright.state.composite;

import org.jspecify.annotations.NullMarked;
