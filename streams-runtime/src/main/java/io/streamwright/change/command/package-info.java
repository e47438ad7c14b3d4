/** Internal: what all commands share: the checks and repairs of a stopped application, and the requests to a running one. */
@NullMarked
package io.streamwright.change.command;

import org.jspecify.annotations.NullMarked;
