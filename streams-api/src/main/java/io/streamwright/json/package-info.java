/**
 * Public API: a JSON serde. Needs {@code com.fasterxml.jackson.core:jackson-databind}, an optional dependency.
 *
 * <p>Thread-safe. Uses only {@code errors}.
 */
@NullMarked
package io.streamwright.json;

import org.jspecify.annotations.NullMarked;
