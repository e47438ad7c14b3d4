package io.streamwright.change.deploy;

import io.streamwright.log.client.GroupMembership;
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
 * <p>Such a service differs from Kafka in these cases:
 *
 * <ul>
 *   <li>If the application may not read and write its deployment topic, local state is rebuilt at each start, and after the instance has
 *       dropped out of its group. Snapshots are off.
 *   <li>A global store is rebuilt at each start, unless retention has deleted the start of its topic.
 *   <li>If a {@code TopicWriter} has lost its offset and its topic is not empty, {@code committedPosition()} throws and names the last
 *       position, since the topic may be a new one.
 *   <li>If a user deletes a topic and creates it again, the application notices that only if the offsets do not fit. It must be reset
 *       afterwards.
 * </ul>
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
        return ids.computeIfAbsent(topic, _ -> SubstituteId.TEMPORARY.draw());
    }
}
