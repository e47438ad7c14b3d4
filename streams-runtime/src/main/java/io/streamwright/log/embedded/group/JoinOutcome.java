package io.streamwright.log.embedded.group;

import org.jspecify.annotations.Nullable;

/** A group's response to a join request. */
public sealed interface JoinOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /**
     * The group has a new generation with one member.
     *
     * @param member the member's id and generation
     */
    record Joined(GroupMember member) implements JoinOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.joined(this);
        }
    }

    /** The group already has its one member, {@code memberId}. */
    record Full(String memberId) implements JoinOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.full(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R joined(Joined outcome);

        R full(Full outcome);
    }
}
