/** The parts of the wide benchmark that do not depend on a library: its inputs, its models and its measured JVM. */
@NullMarked
package io.streamwright.benchmarks.wide;

import org.jspecify.annotations.NullMarked;
