package io.streamwright.log;

/**
 * A placeholder membership for committing a consumer group's offsets without joining the group. Such commits are fenced
 * only by the transactional id, so a new producer need not wait for the group's session timeout after its predecessor
 * was killed.
 */
record NoMember(String groupId) implements GroupMembership {
    @Override
    public String memberId() {
        return "";
    }

    @Override
    public int generation() {
        return -1;
    }

    @Override
    public void close() {
        // there is nothing to leave
    }
}
