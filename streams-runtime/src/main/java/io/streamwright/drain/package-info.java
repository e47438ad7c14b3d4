/**
 * Public API: drains a running application, and resumes it.
 *
 * <p>Runs on the caller's thread. Uses the log, the configuration and the deployment record.
 */
@NullMarked
package io.streamwright.drain;

import org.jspecify.annotations.NullMarked;
