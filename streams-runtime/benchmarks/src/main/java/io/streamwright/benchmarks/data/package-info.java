/** Deterministic inputs, the user functions that all engines share, and the checks of their output. */
@NullMarked
package io.streamwright.benchmarks.data;

import org.jspecify.annotations.NullMarked;
