package io.streamwright.log.embedded.group;

/** A group's response to a non-transactional offset commit. */
public sealed interface CommitOutcome {

    /** The offsets are committed. */
    record Committed() implements CommitOutcome {}

    /**
     * The commit was rejected because it is not from the group's member. A non-member, such as an admin tool, may
     * commit only while the group is empty.
     *
     * @param memberId the committer's id; empty for a non-member
     */
    record UnknownMember(String memberId) implements CommitOutcome {}

    /** The member's generation is not the group's current one. */
    record IllegalGeneration(int generation, int currentGeneration) implements CommitOutcome {}
}
