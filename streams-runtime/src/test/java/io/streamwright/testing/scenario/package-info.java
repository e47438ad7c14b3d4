/**
 * Bugs and pitfalls reported for other stream processors, each with its source and the correct results, record by
 * record.
 */
@NullUnmarked
package io.streamwright.testing.scenario;

import org.jspecify.annotations.NullUnmarked;
