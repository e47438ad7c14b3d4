/**
 * Demonstrates a dead letter topic on a file with malformed lines. The main thread copies the file to a topic while the
 * application's workers process it.
 */
@NullMarked
package io.streamwright.examples.deadletters;

import org.jspecify.annotations.NullMarked;
