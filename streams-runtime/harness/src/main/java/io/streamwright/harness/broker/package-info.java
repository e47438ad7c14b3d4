/**
 * Runs local Kafka brokers for tests, benchmarks and examples. A broker has its own process and class path, and is
 * controlled from the caller's thread.
 */
@NullMarked
package io.streamwright.harness.broker;

import org.jspecify.annotations.NullMarked;
