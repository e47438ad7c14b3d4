/**
 * Runs a local Kafka broker for development. The broker has its own process and class path, and is controlled from the
 * job's thread.
 */
@NullMarked
package io.streamwright.examples.broker;

import org.jspecify.annotations.NullMarked;
