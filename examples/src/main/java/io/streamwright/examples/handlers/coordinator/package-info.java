/**
 * Injects faults into the embedded log's transaction coordinator, on the log's thread. No client can cause such faults,
 * so this package alone among the examples uses internal classes. Applications should not copy it.
 */
@NullMarked
package io.streamwright.examples.handlers.coordinator;

import org.jspecify.annotations.NullMarked;
