package io.streamwright.log.client;

import org.apache.kafka.common.errors.TimeoutException;

/**
 * The coordinator has responded that a member is not in its group. The member rejoins by itself, so callers retry as
 * after any timeout.
 *
 * @see io.streamwright.log.client.GroupMembership#confirm
 */
public final class MemberExpelledException extends TimeoutException {
    private static final long serialVersionUID = 1L;

    public MemberExpelledException(String groupId, String memberId) {
        super("group " + groupId + " does not list member " + memberId + ", which has yet to rejoin: try again");
    }
}
