/**
 * Public API: publishes an application's metrics through Micrometer, which the application must add as a dependency.
 *
 * <p>Each binding has a thread of its own. Uses {@code runtime} and {@code loop}.
 */
@NullMarked
package io.streamwright.micrometer;

import org.jspecify.annotations.NullMarked;
