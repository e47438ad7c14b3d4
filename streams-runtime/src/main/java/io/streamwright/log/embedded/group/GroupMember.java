package io.streamwright.log.embedded.group;

/**
 * Identifies the committer of offsets.
 *
 * @param memberId the member id; empty for a non-member
 * @param generation the member's generation; -1 for a non-member
 */
public record GroupMember(String memberId, int generation) {
    /** Stands for a client that commits offsets without joining the group, such as an admin tool. */
    public static final GroupMember NONE = new GroupMember("", -1);

    public GroupMember {
        if (memberId.isEmpty() != (generation < 0)) {
            throw new IllegalArgumentException(
                    "a member has both an id and a generation: memberId=" + memberId + " generation=" + generation);
        }
    }
}
