/**
 * Public API: tools for testing applications: a topology test driver, a mock processor context and fault injection.
 *
 * <p>Runs on the threads of the test and of the application under test. May use every engine package, but the embedded
 * log's internals only to open an in-memory log.
 */
@NullMarked
package io.streamwright.testing;

import org.jspecify.annotations.NullMarked;
