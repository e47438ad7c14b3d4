/** The measured JVM: starts one engine and samples its progress, CPU time, memory and latency. */
@NullMarked
package io.streamwright.benchmarks.trial;

import org.jspecify.annotations.NullMarked;
