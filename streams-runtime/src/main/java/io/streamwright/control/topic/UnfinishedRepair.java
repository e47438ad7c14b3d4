package io.streamwright.control.topic;

import io.streamwright.control.Deployment;
import io.streamwright.control.RepairMark;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.migration.MarkTopic;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Looks for a {@link RepairMark} in all of its places. */
public final class UnfinishedRepair {
    private UnfinishedRepair() {}

    public static Optional<RepairMark> find(LogAdmin topics, String applicationId, Deployment deployment) {
        return find(() -> topics.lastCommittedOffsets(applicationId), topics::names, applicationId, deployment);
    }

    private static Optional<RepairMark> find(
            Supplier<Map<TopicPartition, OffsetAndMetadata>> committed,
            Supplier<Set<String>> topics,
            String applicationId,
            Deployment deployment) {
        return deployment
                .mark()
                .or(() -> committed.get().values().stream()
                        .flatMap(offset -> RepairMark.parse(offset.metadata()).stream())
                        .findAny())
                .or(() -> MarkTopic.markIn(topics.get(), applicationId));
    }

    /** Throws an {@link IncompatibleDeploymentException} if there is a mark. */
    public static void refuseStart(LogAdmin topics, String applicationId, Deployment deployment) {
        refuseStart(() -> topics.lastCommittedOffsets(applicationId), topics::names, applicationId, deployment);
    }

    /** The same for a caller that needs the application's last offsets and the list of topics too. */
    public static void refuseStart(
            Supplier<Map<TopicPartition, OffsetAndMetadata>> committed,
            Supplier<Set<String>> topics,
            String applicationId,
            Deployment deployment) {
        Optional<RepairMark> mark = find(committed, topics, applicationId, deployment);
        if (mark.isPresent()) {
            throw new IncompatibleDeploymentException(mark.get().explain(applicationId));
        }
    }
}
