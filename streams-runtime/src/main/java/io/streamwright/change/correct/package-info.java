/** Internal: the tasks' part in correcting the outputs of tables after a restore or a rebuild, and in mending them for a command. */
@NullMarked
package io.streamwright.change.correct;

import org.jspecify.annotations.NullMarked;
