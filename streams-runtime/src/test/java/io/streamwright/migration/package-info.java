/**
 * Applications that are moved from Kafka Streams to this library and back, on a broker and with their state. The build
 * generates package {@code after} from {@code before}, by changing only the imports.
 */
@NullMarked
package io.streamwright.migration;

import org.jspecify.annotations.NullMarked;
