/** Internal: the settings of the embedded log's topics: their validation and their meaning. Immutable values only. */
@NullMarked
package io.streamwright.log.embedded.topic;

import org.jspecify.annotations.NullMarked;
