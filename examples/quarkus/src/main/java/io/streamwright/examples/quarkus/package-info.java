/** A Quarkus service that sums each player's points. It is written for Kafka Streams. */
@NullMarked
package io.streamwright.examples.quarkus;

import org.jspecify.annotations.NullMarked;
