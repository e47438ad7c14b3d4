/**
 * Internal: event time. docs/internals/event-time.md has the invariant, the mechanism and its terms.
 *
 * <p>A task commits its {@code WriterProgress} with its offsets. The instance's {@code UpstreamMonitor} reads that and
 * derives the {@code InputProgress} of each input. When a task commits, a pass takes a {@code Watermark} from each {@code
 * InputTime} through each {@code NodeTime}, parents first, to each {@code OutputTime}.
 */
@NullMarked
package io.streamwright.task.time;

import org.jspecify.annotations.NullMarked;
