package io.streamwright.runtime.deployment;

import com.google.common.collect.Streams;
import io.streamwright.log.LogRecord;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.SimulatedCluster;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/** Finds the fill of a simulated application, also while partitions are unavailable. */
public final class SimulatedFill {
    private SimulatedFill() {}

    /** Returns whether some task has not committed its part of a fill. */
    public static boolean isUnfinished(SimulatedCluster cluster, String applicationId) {
        Partition deployment = cluster.partition(DeploymentTopic.partitionOf(applicationId));
        byte[] key = RecordedFill.NAME.getBytes(StandardCharsets.UTF_8);
        return Streams.findLast(deployment.committed(0, deployment.endOffset()).stream()
                        .filter(entry -> Arrays.equals(entry.key(), key)))
                .map(LogRecord::value)
                .flatMap(value -> RecordedFill.in(Map.of(RecordedFill.NAME, StoreRecord.fromBytes(value))))
                .filter(fill -> !fill.isFinished(
                        cluster.committedOffsets(applicationId),
                        cluster.topics().names()))
                .isPresent();
    }
}
