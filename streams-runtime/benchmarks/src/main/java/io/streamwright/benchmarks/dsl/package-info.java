/** The workloads in the streams DSL. The build derives the Kafka Streams version of this package by renaming imports. */
@NullMarked
package io.streamwright.benchmarks.dsl;

import org.jspecify.annotations.NullMarked;
