package io.streamwright.runtime;

import io.streamwright.change.correct.MendFeed;
import io.streamwright.change.deploy.DeploymentCheck;
import io.streamwright.change.input.InputWatch;
import io.streamwright.change.shadow.OriginalOffsets;
import io.streamwright.change.shadow.ShadowStart;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.runtime.group.LayoutTracker;
import io.streamwright.runtime.group.RebalanceParticipant;
import io.streamwright.runtime.offsets.ConsumedInputs;
import io.streamwright.runtime.request.RequestFeed;
import io.streamwright.runtime.standby.Standbys;
import java.util.Optional;

/** What an {@link InstanceStart} has built, stage by stage. A step takes the stages that must precede it as its arguments. */
record InstanceParts(
        Verified verified,
        Joined joined,
        Engine engine,
        Standbys standbys,
        WorkerPool workers,
        Followers followers,
        ConsumedInputs consumed) {

    /** Lets the tasks learn of new replays. */
    void pollReplays() {
        if (followers.requests().mayHaveReplays()) {
            engine.replays().poll(engine.services().clock().monotonicMs());
        }
    }

    /**
     * A topology that may run on the application's state.
     *
     * @param shadow present while the application follows an original
     */
    record Verified(
            LayoutTracker layout,
            Optional<ShadowStart> shadow,
            DeploymentCheck deployment,
            InputWatch inputs,
            MendFeed mends,
            TaskDefinitions definitions) {
        boolean isShadow() {
            return shadow.isPresent();
        }
    }

    /** An instance that is a member of its group. */
    record Joined(LocalMember member, RebalanceParticipant participant, GroupMembership membership) {}

    /** The loops from which the tasks get their orders. */
    record Followers(RequestFeed requests, Optional<OriginalOffsets> original) {}
}
