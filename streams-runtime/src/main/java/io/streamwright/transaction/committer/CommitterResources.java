package io.streamwright.transaction.committer;

import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Clock;
import io.streamwright.transaction.ErrorRules;

/** The log, group membership and settings with which an instance's committers work. */
public record CommitterResources(
        GroupCommitSupport support,
        LogTopics topics,
        GroupMembership membership,
        CommitterSettings settings,
        Clock clock) {
    ErrorRules errors() {
        return settings.errors();
    }

    long nowMs() {
        return clock.monotonicMs();
    }
}
