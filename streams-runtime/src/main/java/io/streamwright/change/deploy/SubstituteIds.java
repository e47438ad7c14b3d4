package io.streamwright.change.deploy;

import io.streamwright.log.GroupMembership;
import io.streamwright.log.client.SubstituteId;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * Identifies the topics of an instance's tasks on a service without topic ids: by their {@link RecordedIds}, or else by
 * temporary ones.
 *
 * <p>Resets and restores need the group for themselves. An id thus holds while the instance is a member without a break,
 * and is looked up again after one.
 *
 * <p>Thread-safe: one lock, which is held while reading the log.
 */
public final class SubstituteIds {
    private final RecordedIds recorded;
    private final GroupMembership membership;

    private Map<String, Uuid> ids = new HashMap<>();
    private String idsOfMember = "";

    public SubstituteIds(RecordedIds recorded, GroupMembership membership) {
        this.recorded = recorded;
        this.membership = membership;
    }

    /** Returns the id of a topic. May block. */
    public synchronized Uuid of(String topic) {
        String member = membership.memberId() + " " + membership.memberSince();
        if (!member.equals(idsOfMember)) {
            ids = new HashMap<>(recorded.read());
            idsOfMember = member;
        }
        return ids.computeIfAbsent(topic, any -> SubstituteId.TEMPORARY.draw());
    }
}
