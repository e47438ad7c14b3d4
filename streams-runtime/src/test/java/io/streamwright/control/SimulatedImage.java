package io.streamwright.control;

import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.topology.ShadowTopics;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/** Folds the deployment topic of a simulated application, also while its partition is unavailable. */
public final class SimulatedImage {
    /** Checks ask at each step, and decoding the entries costs more than the step. */
    private static final Map<Partition, Folded> LAST = Collections.synchronizedMap(new WeakHashMap<>());

    private record Folded(List<Object> of, DeploymentImage image) {}

    private SimulatedImage() {}

    public static DeploymentImage of(SimulatedCluster cluster, String applicationId) {
        Set<String> topics = cluster.topics().names();
        boolean hasMark = topics.contains(new ShadowTopics(applicationId).mark());
        var missing = new DeploymentImage(applicationId, DeploymentImage.Presence.UNLISTED, hasMark);
        if (!topics.contains(DeploymentTopic.nameFor(applicationId))) {
            return missing;
        }
        Partition partition = cluster.partition(DeploymentTopic.partitionOf(applicationId));
        List<LogRecord> entries = partition.committed(0, partition.endOffset());
        List<Object> contents = List.of(entries.size(), partition.endOffset(), hasMark);
        return LAST.compute(
                        partition,
                        (any, last) -> last != null && last.of.equals(contents)
                                ? last
                                : new Folded(contents, missing.with(entries, partition.endOffset())))
                .image;
    }
}
