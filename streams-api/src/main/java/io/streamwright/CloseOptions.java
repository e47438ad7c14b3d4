package io.streamwright;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Options for closing an application (KIP-1153). Not thread-safe. */
public class CloseOptions {

    /** Whether the instance leaves its group on close. */
    protected GroupMembershipOperation operation = GroupMembershipOperation.DEFAULT;

    /** How long to wait for the application to close; empty to wait indefinitely. */
    protected Optional<Duration> timeout = Optional.empty();

    private CloseOptions() {}

    /** Copies options; for subclasses. */
    protected CloseOptions(CloseOptions closeOptions) {
        this.operation = closeOptions.operation;
        this.timeout = closeOptions.timeout;
    }

    /** Whether the instance leaves its group on close. */
    public enum GroupMembershipOperation {
        /** Leaves the group, unless {@code group.instance.id} is set. */
        DEFAULT,
        /** Leaves, so that others can take the tasks at once. */
        LEAVE_GROUP,
        /** Stays in the group until the session times out. The embedded log removes the member immediately. */
        REMAIN_IN_GROUP
    }

    /** Returns options with the given timeout. */
    public static CloseOptions timeout(Duration timeout) {
        return new CloseOptions().withTimeout(timeout);
    }

    /** Returns options with the given membership operation. */
    public static CloseOptions groupMembershipOperation(GroupMembershipOperation operation) {
        return new CloseOptions().withGroupMembershipOperation(operation);
    }

    /**
     * Sets how long to wait for the application to close.
     *
     * @param newTimeout not negative, which is checked when it is used
     * @return this
     */
    public CloseOptions withTimeout(Duration newTimeout) {
        this.timeout = Optional.of(newTimeout);
        return this;
    }

    /** Sets whether the instance leaves its group. Returns this. */
    public CloseOptions withGroupMembershipOperation(GroupMembershipOperation newOperation) {
        this.operation = Objects.requireNonNull(newOperation, "operation cannot be null");
        return this;
    }
}
