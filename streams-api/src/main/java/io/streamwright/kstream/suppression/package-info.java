/**
 * Internal: the immutable values behind {@code Suppressed} and its buffer configurations.
 *
 * <p>May use the public packages.
 */
@NullMarked
package io.streamwright.kstream.suppression;

import org.jspecify.annotations.NullMarked;
