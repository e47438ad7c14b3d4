/**
 * Internal: the encodings that stored formats and messages share. Their bytes are released, and must not change.
 *
 * <p>Stateless. Every package may use it, and it uses none.
 */
@NullMarked
package io.streamwright.bytes;

import org.jspecify.annotations.NullMarked;
