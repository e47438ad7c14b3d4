/** The rows of the wide benchmark that both libraries run. The build derives the Kafka Streams version of this package by renaming imports. */
@NullMarked
package io.streamwright.benchmarks.dsl.rows;

import org.jspecify.annotations.NullMarked;
