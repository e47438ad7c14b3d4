package io.streamwright.change.deploy;

import io.streamwright.control.SimulatedImage;
import io.streamwright.log.simulated.SimulatedCluster;

/** Finds the fill of a simulated application, also while partitions are unavailable. */
public final class SimulatedFill {
    private SimulatedFill() {}

    /** Returns whether some task has not committed its part of a fill. */
    public static boolean isUnfinished(SimulatedCluster cluster, String applicationId) {
        return SimulatedImage.of(cluster, applicationId)
                .deployment()
                .fill()
                .filter(fill -> !new FillOffsets(cluster.committedOffsets(applicationId))
                        .isFinished(fill, cluster.topics().names()))
                .isPresent();
    }
}
