/** The code of {@code docs/develop/calls.md}, as it stands there, and the tests that run it. */
@NullMarked
package io.streamwright.recipe.calls;

import org.jspecify.annotations.NullMarked;
