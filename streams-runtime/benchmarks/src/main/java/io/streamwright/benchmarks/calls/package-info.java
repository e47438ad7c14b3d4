/** The workloads with asynchronous calls, which Kafka Streams cannot run. */
@NullMarked
package io.streamwright.benchmarks.calls;

import org.jspecify.annotations.NullMarked;
