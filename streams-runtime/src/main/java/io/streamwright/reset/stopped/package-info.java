/** Internal: what the tools that change a stopped application share. */
@NullMarked
package io.streamwright.reset.stopped;

import org.jspecify.annotations.NullMarked;
