/**
 * Demonstrates asynchronous calls and timers. The main thread writes orders, the application's workers process them, and an
 * HTTP service in the same process scores them.
 */
@NullMarked
package io.streamwright.examples.orders;

import org.jspecify.annotations.NullMarked;
