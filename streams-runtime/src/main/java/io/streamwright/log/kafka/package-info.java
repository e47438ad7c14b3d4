/**
 * Internal: implements {@link io.streamwright.log.LogClient} with Apache Kafka's clients.
 *
 * <p>No other package uses a producer, consumer or admin client. {@link io.streamwright.log.kafka.KafkaFailures}
 * translates their exceptions.
 */
@NullMarked
package io.streamwright.log.kafka;

import org.jspecify.annotations.NullMarked;
