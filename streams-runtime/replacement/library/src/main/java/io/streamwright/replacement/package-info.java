/** Internal: the type declarations in which the replacement jar differs from Streamwright. */
@NullMarked
package io.streamwright.replacement;

import org.jspecify.annotations.NullMarked;
