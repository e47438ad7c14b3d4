/** Internal: what the commands for a running application share. */
@NullMarked
package io.streamwright.reset.running;

import org.jspecify.annotations.NullMarked;
