package io.streamwright.log;

/**
 * A placeholder for committing a group's offsets without joining it, fenced only by the transactional id. A new writer
 * therefore need not wait for the session of a killed predecessor to time out.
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
