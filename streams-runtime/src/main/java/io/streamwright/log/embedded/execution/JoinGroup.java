package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.group.GroupMember;
import io.streamwright.log.embedded.group.GroupState;
import io.streamwright.log.embedded.group.JoinOutcome;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;

/** Joins a group as its only member. */
public record JoinGroup(String groupId, CompletableFuture<GroupMember> reply) implements RequestWithReply<GroupMember> {

    @Override
    public void execute(ProtocolExecutor log) {
        GroupState group = log.state().group(groupId);
        // Unique, because the coordinator epoch changes whenever the log opens and the generation on every join.
        String memberId = groupId + "-" + log.state().coordinator().coordinatorEpoch() + "-" + (group.generation() + 1);
        JoinOutcome outcome = log.change(group, group.decideJoin(memberId));
        log.groupCommit().requireSync();
        KafkaException refused = outcome.error(groupId);
        if (outcome instanceof JoinOutcome.Joined joined) {
            log.groupCommit().reply(this, () -> {
                log.members().add(joined.member().memberId());
                reply.complete(joined.member());
            });
        } else if (refused != null) {
            log.groupCommit().reject(this, refused);
        }
    }
}
