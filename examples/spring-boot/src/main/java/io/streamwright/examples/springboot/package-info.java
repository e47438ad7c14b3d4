/** A Spring Boot service that sums each player's points. It is written for Kafka Streams. */
@NullMarked
package io.streamwright.examples.springboot;

import org.jspecify.annotations.NullMarked;
