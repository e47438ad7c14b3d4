package io.streamwright.runtime;

import io.streamwright.CloseOptions;
import java.time.Duration;
import java.util.Optional;

/** Exposes the protected fields of {@link CloseOptions}. */
final class Closing extends CloseOptions {
    Closing(CloseOptions options) {
        super(options);
    }

    /** Returns the timeout, or empty to wait indefinitely. */
    Optional<Duration> waitAtMost() {
        return timeout;
    }

    /** Returns whether the instance remains a group member after closing. */
    boolean keepsPlace() {
        return operation == GroupMembershipOperation.REMAIN_IN_GROUP;
    }
}
