/**
 * Runs local Kafka brokers for development. A broker has its own process and class path, and is controlled from the
 * job's thread.
 */
@NullMarked
package io.streamwright.examples.broker;

import org.jspecify.annotations.NullMarked;
