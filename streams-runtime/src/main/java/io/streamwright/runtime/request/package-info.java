/** Internal: how commands ask the running instances to pause, drain or mend an output, through the deployment topic. */
@NullMarked
package io.streamwright.runtime.request;

import org.jspecify.annotations.NullMarked;
