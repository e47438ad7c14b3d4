/**
 * Public API: makes the output topic of a table equal to that table, while the application runs.
 *
 * <p>Runs on the caller's thread. Uses the log, the configuration and the deployment record.
 */
@NullMarked
package io.streamwright.mend;

import org.jspecify.annotations.NullMarked;
