/**
 * Internal: collects what an instance's threads publish about their progress, and turns it into reports and log lines.
 *
 * <p>Any thread publishes. Reports are built on the caller's thread or the status thread. May use {@code task}, {@code
 * store}, {@code log} and the other packages below {@code runtime}. Of {@code runtime} itself it uses only the public
 * records that it fills in.
 */
@NullMarked
package io.streamwright.runtime.status;

import org.jspecify.annotations.NullMarked;
