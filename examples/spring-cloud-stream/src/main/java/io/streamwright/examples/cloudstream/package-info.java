/** A Spring Cloud Stream service with two functions. It is written for Kafka Streams. */
@NullMarked
package io.streamwright.examples.cloudstream;

import org.jspecify.annotations.NullMarked;
