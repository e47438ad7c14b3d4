/**
 * Public API: state store interfaces, suppliers and builders.
 *
 * <p>Stores are used on their task's worker thread. May use {@code processor} and {@code errors}.
 */
@NullMarked
package io.streamwright.state;

import org.jspecify.annotations.NullMarked;
