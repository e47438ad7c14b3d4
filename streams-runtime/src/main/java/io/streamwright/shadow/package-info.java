/**
 * Public API: compares the outputs of a shadow with those of its original, switches to it, and clears up afterwards.
 *
 * <p>Runs on the caller's thread.
 *
 * <h2>What a shadow reads</h2>
 *
 * <ul>
 *   <li>If the topology reads an output that it names in {@code to}, the shadow reads its copy, which lacks the records
 *       of other producers. If that topic is the only storage of a table, such as a global one, the shadow cannot start
 *       from a savepoint.
 *   <li>If it reads its dead letters, or a topic that it chooses for each record, the shadow reads the original's
 *       records.
 *   <li>A new input is read whole if the original has recorded its own topics, as Streamwright does for an application
 *       with state. Otherwise the shadow warns, and reads nothing from that topic.
 *   <li>If the original stops before the end of its input, the shadow's event time waits for the unread records. It may
 *       thus lack the last windows that the original has closed, and {@code awaitCaughtUp} may time out.
 * </ul>
 *
 * <h2>Corrections after a savepoint</h2>
 *
 * <p>If the shadow began with a savepoint, the corrections of a switch cover the same results as a comparison. A key
 * that only the original has changed gets its value from before, with a warning if the topic may have lost that.
 */
@NullMarked
package io.streamwright.shadow;

import org.jspecify.annotations.NullMarked;
