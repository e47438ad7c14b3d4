package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.group.GroupState;
import org.apache.kafka.common.KafkaException;

/**
 * Removes a member from its group, if it is the current member. There is no response; if the write is lost, recovery
 * removes the member.
 */
public record LeaveGroup(String groupId, String memberId) implements LogRequest {

    @Override
    public void execute(ProtocolExecutor log) {
        log.members().remove(memberId);
        GroupState group = log.state().group(groupId);
        log.change(group, group.decideLeave(memberId));
        log.groupCommit().done(this);
    }

    @Override
    public void fail(KafkaException failure) {
        // The member is no longer in the set of live members, so recovery removes it.
    }
}
