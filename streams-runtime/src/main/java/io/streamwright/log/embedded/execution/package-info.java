/**
 * Internal: the embedded log's event loop, which executes requests and stores their changes in one write per iteration.
 *
 * <p>The loop owns the state machines of {@code log.embedded.coordinator}, {@code .partition} and {@code .group}, and
 * accepts requests from any thread. It also uses {@code log.embedded.storage} and {@code .batch}, and publishes to
 * {@code .read}.
 *
 * <p>Responses are sent and new offsets published only after the write.
 *
 * <ul>
 *   <li>A write is synced if it decides a transaction, opens a transactional id, changes a topic or adds a group
 *       member. Commits that arrive together share a sync.
 *   <li>Appends have no response. A failed append is reported at the writer's next call, at the latest at the commit.
 *   <li>If a write fails, all requests of the iteration fail, and the state is rebuilt from storage.
 * </ul>
 */
@NullMarked
package io.streamwright.log.embedded.execution;

import org.jspecify.annotations.NullMarked;
