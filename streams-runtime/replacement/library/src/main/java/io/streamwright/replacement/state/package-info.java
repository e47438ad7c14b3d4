/** Internal: store classes that programs import from the package {@code state.internals} of Kafka Streams. */
@NullMarked
package io.streamwright.replacement.state;

import org.jspecify.annotations.NullMarked;
