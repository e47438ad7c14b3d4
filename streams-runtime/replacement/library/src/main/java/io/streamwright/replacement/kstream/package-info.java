/** Internal: classes that programs import from the package {@code kstream.internals} of Kafka Streams. */
@NullMarked
package io.streamwright.replacement.kstream;

import org.jspecify.annotations.NullMarked;
