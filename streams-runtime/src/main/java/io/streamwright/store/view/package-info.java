/**
 * Internal: read access to a task's committed state from threads other than its worker.
 *
 * <p>A query waits only for the commit of rows that it reads, and the worker waits for a query only while it takes a snapshot between
 * two commits. The worker commits and closes; any thread may query. May use {@code store.committed} and the public
 * packages.
 */
@NullMarked
package io.streamwright.store.view;

import org.jspecify.annotations.NullMarked;
