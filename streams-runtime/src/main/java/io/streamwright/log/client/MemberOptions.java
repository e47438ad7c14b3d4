package io.streamwright.log.client;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Options for joining a group.
 *
 * @param groupId the group id; for an application, its {@code application.id}
 * @param topics subscribed topics, whose committed offsets do not expire while the member is in the group
 * @param patterns subscribed topic patterns; on a log with multi-member groups, a change in the matching topics
 *     triggers a rebalance
 * @param home the member's own directory, where it stores its static identity (KIP-345) so that it need not wait for
 *     the session timeout after a crash; null for a dynamic member
 */
public record MemberOptions(
        String groupId,
        Set<String> topics,
        List<Pattern> patterns,
        @Nullable Path home) {
    public MemberOptions {
        topics = Set.copyOf(topics);
        patterns = List.copyOf(patterns);
    }

    /**
     * Creates options for a group member that subscribes to named topics only, without patterns.
     *
     * @param home the directory in which a static member (KIP-345) stores its identity; null for a dynamic member
     */
    public MemberOptions(String groupId, Set<String> topics, @Nullable Path home) {
        this(groupId, topics, List.of(), home);
    }

    /** Returns options for a dynamic member without topics. */
    public static MemberOptions of(String groupId) {
        return new MemberOptions(groupId, Set.of(), null);
    }
}
