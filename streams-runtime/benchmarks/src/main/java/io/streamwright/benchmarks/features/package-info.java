/** The rows of the wide benchmark for features that Kafka Streams lacks, each with a plain baseline. */
@NullMarked
package io.streamwright.benchmarks.features;

import org.jspecify.annotations.NullMarked;
