/** The code of {@code docs/develop/processors.md}, as it stands there, and the tests that run it. */
@NullMarked
package io.streamwright.recipe.processors;

import org.jspecify.annotations.NullMarked;
