/** The commands of the {@code streamwright} tool, for both logs. They run on the main thread and use the public API. */
@NullMarked
package io.streamwright.cli;

import org.jspecify.annotations.NullMarked;
