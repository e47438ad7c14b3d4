/** Internal: how commands ask the running instances to pause or drain, through the deployment topic. */
@NullMarked
package io.streamwright.runtime.request;

import org.jspecify.annotations.NullMarked;
