/**
 * Demonstrates each error category by failing the commits of one task while another keeps running. The main thread
 * produces the input and observes the application.
 */
@NullMarked
package io.streamwright.examples.handlers;

import org.jspecify.annotations.NullMarked;
