/**
 * The launcher and shared code of the example jobs, each of which has its own subpackage. A job builds its topology in
 * one place, so its test and its command run the same topology. Jobs run on the main thread, and applications on their
 * own threads.
 */
@NullMarked
package io.streamwright.examples;

import org.jspecify.annotations.NullMarked;
