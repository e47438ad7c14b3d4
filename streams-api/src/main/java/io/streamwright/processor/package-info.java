/**
 * Public API: supporting types of the Processor API: stores, punctuation, partitioners and timestamp extractors.
 *
 * <p>The engine calls user implementations on the task's worker thread, one call at a time for each task. May use
 * {@code processor.api}, {@code state} and {@code errors}.
 */
@NullMarked
package io.streamwright.processor;

import org.jspecify.annotations.NullMarked;
