/**
 * Internal: types shared by the embedded log's state machines: producer identities, transaction keys, participants,
 * markers and decisions.
 *
 * <p>Pure data without threads, clocks, I/O or randomness. Uses no other package of the engine.
 */
@NullMarked
package io.streamwright.log.embedded.protocol;

import org.jspecify.annotations.NullMarked;
