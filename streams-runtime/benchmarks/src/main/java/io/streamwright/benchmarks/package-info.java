/** The benchmark driver: loads input, starts one JVM per trial, checks its output and prints the results. */
@NullMarked
package io.streamwright.benchmarks;

import org.jspecify.annotations.NullMarked;
