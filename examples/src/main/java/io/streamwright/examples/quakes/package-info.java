/**
 * Demonstrates event-time windows, sessions and final results on earthquake reports that are days out of order. The
 * main thread copies a file to a topic while the application's workers process it.
 */
@NullMarked
package io.streamwright.examples.quakes;

import org.jspecify.annotations.NullMarked;
