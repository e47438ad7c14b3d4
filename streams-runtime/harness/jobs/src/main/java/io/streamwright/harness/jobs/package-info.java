/** Adds the harness's commands to {@code examples/run}. */
@NullMarked
package io.streamwright.harness.jobs;

import org.jspecify.annotations.NullMarked;
