/**
 * Internal: the interface between an instance and the optional inspector module.
 *
 * <p>Each type documents its threading rules. May use the reports of {@code runtime}.
 */
@NullMarked
package io.streamwright.runtime.inspection;

import org.jspecify.annotations.NullMarked;
