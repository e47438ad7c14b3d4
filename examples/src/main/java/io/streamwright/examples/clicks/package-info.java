/** The whole program of the README. */
@NullMarked
package io.streamwright.examples.clicks;

import org.jspecify.annotations.NullMarked;
