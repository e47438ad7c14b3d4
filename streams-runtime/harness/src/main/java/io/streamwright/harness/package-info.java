/** The harness of this project's tests and benchmarks. It is not released, and does not depend on the library. */
@NullMarked
package io.streamwright.harness;

import org.jspecify.annotations.NullMarked;
