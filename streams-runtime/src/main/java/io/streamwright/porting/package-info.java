/** Internal: the command that ports a source tree from Kafka Streams. It uses only the JDK. */
@NullMarked
package io.streamwright.porting;

import org.jspecify.annotations.NullMarked;
