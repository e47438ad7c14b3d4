/** Internal: classes that programs import from the package {@code processor.internals} of Kafka Streams. */
@NullMarked
package io.streamwright.replacement.processor;

import org.jspecify.annotations.NullMarked;
