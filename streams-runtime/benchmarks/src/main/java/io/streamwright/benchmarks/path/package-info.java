/** Counts the methods, classes and changes of thread between the poll of one record and its commit. */
@NullMarked
package io.streamwright.benchmarks.path;

import org.jspecify.annotations.NullMarked;
