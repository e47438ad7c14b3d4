/**
 * Internal: the read-only HTTP server that {@code inspect.listen} starts. It runs on daemon threads of its own, and
 * reaches the application only through {@link io.streamwright.runtime.inspection.Inspector.Instance}. The page's files are
 * resources of this package, under {@code page}.
 */
@NullMarked
package io.streamwright.inspector;

import org.jspecify.annotations.NullMarked;
