/**
 * Internal: retention and compaction of the embedded log.
 *
 * <p>One background thread reads decided batches from storage, and sends each change to the log's loop. Uses {@code
 * log.embedded.execution} and the packages below it.
 */
@NullMarked
package io.streamwright.log.embedded.cleaner;

import org.jspecify.annotations.NullMarked;
