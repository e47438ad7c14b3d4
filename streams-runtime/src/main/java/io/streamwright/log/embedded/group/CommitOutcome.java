package io.streamwright.log.embedded.group;

import org.jspecify.annotations.Nullable;

/** A group's response to a non-transactional offset commit. */
public sealed interface CommitOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /** The offsets are committed. */
    record Committed() implements CommitOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.committed(this);
        }
    }

    /**
     * The committer is not the group's member. A tool may commit only while the group is empty.
     *
     * @param memberId the committer's id; empty for a tool
     */
    record UnknownMember(String memberId) implements CommitOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.unknownMember(this);
        }
    }

    /** The member's generation is not the group's current one. */
    record IllegalGeneration(int generation, int currentGeneration) implements CommitOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.illegalGeneration(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R committed(Committed outcome);

        R unknownMember(UnknownMember outcome);

        R illegalGeneration(IllegalGeneration outcome);
    }
}
