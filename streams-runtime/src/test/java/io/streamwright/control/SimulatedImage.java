package io.streamwright.control;

import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.topology.ShadowTopics;
import java.util.Set;

/** Folds the deployment topic of a simulated application, also while its partition is unavailable. */
public final class SimulatedImage {
    private SimulatedImage() {}

    public static DeploymentImage of(SimulatedCluster cluster, String applicationId) {
        Set<String> topics = cluster.topics().names();
        var missing = new DeploymentImage(
                applicationId,
                DeploymentImage.Presence.UNLISTED,
                topics.contains(new ShadowTopics(applicationId).mark()));
        if (!topics.contains(DeploymentTopic.nameFor(applicationId))) {
            return missing;
        }
        Partition partition = cluster.partition(DeploymentTopic.partitionOf(applicationId));
        return missing.with(partition.committed(0, partition.endOffset()), partition.endOffset());
    }
}
