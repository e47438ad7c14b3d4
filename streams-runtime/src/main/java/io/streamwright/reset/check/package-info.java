/** Internal: tests whether a cluster gives an application what it needs. */
@NullMarked
package io.streamwright.reset.check;

import org.jspecify.annotations.NullMarked;
