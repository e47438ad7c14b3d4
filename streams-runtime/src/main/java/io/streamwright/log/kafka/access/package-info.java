/**
 * Internal: diagnoses connection, authentication and ACL failures, and tells the user what to change.
 *
 * <p>Runs on the calling thread. May use {@code loop}.
 */
@NullMarked
package io.streamwright.log.kafka.access;

import org.jspecify.annotations.NullMarked;
