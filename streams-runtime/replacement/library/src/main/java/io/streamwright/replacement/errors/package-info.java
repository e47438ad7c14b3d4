/** Internal: classes that programs import from the package {@code errors.internals} of Kafka Streams. */
@NullMarked
package io.streamwright.replacement.errors;

import org.jspecify.annotations.NullMarked;
