/**
 * A model of a Kafka cluster behind {@link io.streamwright.log.client.EngineLog}, on one thread and a manual clock.
 *
 * <p>All randomness comes from one seed, and collections are sorted before they decide anything. A call that would block
 * on Kafka takes no time: it succeeds if waiting for available brokers would do, and otherwise times out.
 */
package io.streamwright.log.simulated;
