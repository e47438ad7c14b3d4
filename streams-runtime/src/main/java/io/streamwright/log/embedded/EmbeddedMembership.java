package io.streamwright.log.embedded;

import io.streamwright.log.GroupMembership;
import io.streamwright.log.embedded.execution.LeaveGroup;

/** A group membership on the embedded log. */
record EmbeddedMembership(EmbeddedLog log, String groupId, String memberId, int generation) implements GroupMembership {

    @Override
    public void close() {
        if (!log.isStopping()) {
            log.post(new LeaveGroup(groupId, memberId));
        }
    }
}
