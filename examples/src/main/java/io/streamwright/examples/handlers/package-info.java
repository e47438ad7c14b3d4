/**
 * Demonstrates each error category by injecting log failures into one task at a time while the others keep running. The
 * main thread produces the input and observes the application.
 */
@NullMarked
package io.streamwright.examples.handlers;

import org.jspecify.annotations.NullMarked;
