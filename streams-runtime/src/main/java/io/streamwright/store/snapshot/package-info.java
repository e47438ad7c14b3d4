/**
 * Internal: copies of stores in a bucket, from which an empty store starts instead of reading its whole changelog.
 *
 * <p>Transfers run on background threads, which the owners of the stores never wait for. May use {@code loop}, {@code
 * metrics} and {@code store.committed}.
 */
@NullMarked
package io.streamwright.store.snapshot;

import org.jspecify.annotations.NullMarked;
