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
 * <h2>Retention of the copies</h2>
 *
 * <p>A copy keeps its records and tombstones for good. If the cluster refuses that, the copy gets the first setting that it accepts:
 *
 * <ul>
 *   <li>For {@code delete.retention.ms}, that is a year, {@code topic.delete.retention.ms}, or the cluster's default. If the shadow outlives it,
 *       counted from its savepoint if it began with one, a comparison can report deleted rows as missing.
 *   <li>For {@code retention.ms}, that is {@code topic.retention.ms}. A comparison reports expired results as missing.
 * </ul>
 *
 * <p>In both cases, a switch asks {@code uncorrected} or {@code partial-correction} about a table.
 *
 * <h2>Questions of a switch</h2>
 *
 * <ul>
 *   <li>{@code wall-clock}: Results depend on timing, which differs between two applications. Those around the switch may be missing or
 *       repeated.
 *   <li>{@code other-windows}: The versions hold back different records, as in windows or stream joins. Their results may be missing or
 *       repeated.
 *   <li>{@code other-inputs}: Only one version reads a topic, so its records have results only before the switch or only after it.
 *   <li>{@code partial-state}: The shadow's stores or tables may lack input, or an edit or replay of the original. Or, since its savepoint, a
 *       global table may have changed, or the original may have been reset, rescaled or restored to an earlier state.
 *   <li>{@code present-values}: A store is fed by a source pattern, a call, or a join with a load-first table, so the shadow got today's
 *       topics, answers or rows for old input. Run {@code compare}, and then accept it.
 *   <li>{@code dead-letters}: The versions have skipped different records. Replay them first, with each version's settings.
 *   <li>{@code uncorrected}: A table's output may differ from the shadow's rows until each key changes. Accepting also skips the
 *       {@code --correct} of an interrupted switch.
 *   <li>{@code partial-correction}: {@code --correct} can cover only the keys that were written since the shadow's first start. If the copy
 *       has lost records or tombstones to retention, it would delete those rows or bring deleted ones back.
 *   <li>{@code other-producers}: {@code --correct} would delete or replace the rows of other producers.
 *   <li>{@code own-output}: The topology reads one of its outputs. It will go on reading its copy, so it misses other producers and must keep
 *       {@code shadow.of}.
 * </ul>
 *
 * <h2>Questions that are precautions</h2>
 *
 * <ul>
 *   <li>A switch asks {@code partial-state} if a source has a pattern and the shadow began without a savepoint, or if a stream that feeds a store was
 *       compacted after the shadow had read it. To find that out, it may fetch all input since the shadow's start again, before it stops anything.
 *   <li>The past inputs of adopted stores, such as those of Kafka Streams, are not on record. A switch then warns, unless the shadow has a
 *       savepoint from after their adoption. It asks {@code partial-state} if an output of a stream, or a table that
 *       it corrects, may depend on a store. Compare the outputs, and then accept it.
 *   <li>It asks {@code wall-clock} if {@code suppress} follows a join or suppression of windows, or if a stateful processor can get its records in
 *       another order. That is harmless if the processor holds no result back.
 *   <li>It asks {@code other-windows} if several operators have the same windows and unnamed stores, or if it cannot compare the records that are held
 *       back. That happens with a custom store, and if a task holds over 100,000 records or 64 MiB outside time windows.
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
