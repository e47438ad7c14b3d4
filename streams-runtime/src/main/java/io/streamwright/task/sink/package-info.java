/** Internal: writes the committed records of a sink's topic to a transactional sink. */
@NullMarked
package io.streamwright.task.sink;

import org.jspecify.annotations.NullMarked;
