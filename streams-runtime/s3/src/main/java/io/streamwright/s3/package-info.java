/**
 * Internal: keeps snapshots in S3, or on a server with its protocol.
 *
 * <p>Run by the threads that transfer snapshots. May use {@code store.snapshot} and the AWS SDK.
 */
@NullMarked
package io.streamwright.s3;

import org.jspecify.annotations.NullMarked;
