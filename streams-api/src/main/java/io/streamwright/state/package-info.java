/**
 * Public API: state store interfaces, suppliers and builders.
 *
 * <p>Stores are used on their task's worker thread. The implementations are in another module and are loaded with
 * {@link java.util.ServiceLoader}. May use {@code processor} and {@code errors}.
 */
@NullMarked
package io.streamwright.state;

import org.jspecify.annotations.NullMarked;
