/**
 * Internal: event time: operator clocks, watermarks across repartition topics, and emissions that span transactions.
 *
 * <p>A task commits its {@code OutputProgress} with its offsets. The instance's {@code UpstreamMonitor} reads that, and
 * each downstream task derives an {@code InputWatermark}. It reaches the {@code OperatorClocks} as two numbers:
 *
 * <ul>
 *   <li>The <em>lead</em> is how far the input has run ahead of the watermark. Operators and stores subtract it from the
 *       timestamps that they see. Unlike an absolute limit, this also holds behind a processor that shifts timestamps.
 *   <li>The <em>floor</em> is a time that has been reached even where no record arrived. {@code InputFloors} derives it
 *       from the inputs. It passes only through built-in operators, whose effect on timestamps is known.
 * </ul>
 *
 * <p>Watermarks advance only during a commit, from node to node, when the caches upstream are empty.
 */
@NullMarked
package io.streamwright.task.time;

import org.jspecify.annotations.NullMarked;
