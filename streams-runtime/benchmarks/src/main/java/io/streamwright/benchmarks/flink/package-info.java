/** The workloads in the DataStream API of Apache Flink. */
@NullMarked
package io.streamwright.benchmarks.flink;

import org.jspecify.annotations.NullMarked;
