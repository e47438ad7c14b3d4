/**
 * Internal: the deployment check: compares a topology with the state that earlier deployments of the application left
 * on the log.
 *
 * <p>Run by the starting thread, and by the membership's thread at the first assignment. Tasks try their serdes here.
 */
@NullMarked
package io.streamwright.change.deploy;

import org.jspecify.annotations.NullMarked;
