package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.control.Deployment;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.topology.ShadowTopics;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Refuses a start that does not fit the application's part in a switch: as a shadow, as its successor or as a retired original. */
record RoleCheck(StreamsConfig config, DeploymentImage image, LogAdmin topics) {
    /** Returns the topics to record, given those that follow from the topology and the settings. */
    RecordedTopics verify(Set<String> existing, RecordedTopics own) {
        var names = new ShadowTopics(config.applicationId());
        image.refuseIfRetired(IncompatibleDeploymentException::new);
        Set<String> readCopies = image.isLive() ? copiesStillRead(names, image.deployment(), own) : Set.of();
        boolean needsSetting = !image.isLive() || !readCopies.isEmpty();
        if (needsSetting
                && existing.contains(names.mark())
                && ShadowTopics.of(config).isEmpty()) {
            throw new IncompatibleDeploymentException("application " + names.id()
                    + (image.isLive()
                            ? " has read " + readCopies
                                    + ", and without shadow.of it would read their records again from its outputs"
                            : " is a shadow, and without shadow.of it would write to the outputs of its original")
                    + ". Set shadow.of again. To use this id for something else, reset it and delete topic "
                    + names.mark());
        }
        if (!needsSetting && !own.readCopies(names).isEmpty()) {
            throw new IncompatibleDeploymentException(
                    "application " + names.id() + " is no longer a shadow, but would read " + own.readCopies(names)
                            + " in place of its outputs. Remove shadow.of");
        }
        return image.isLive() ? own.live(names) : own;
    }

    /** Returns the copies that were read before, and whose outputs the topology still reads. After a reset, only the offsets tell. */
    private Set<String> copiesStillRead(ShadowTopics names, Deployment recorded, RecordedTopics own) {
        Set<String> read = Sets.union(own.inputs(), own.globals());
        return Stream.concat(
                        recorded.topics().stream().flatMap(before -> before.readCopies(names).stream()),
                        topics.lastCommittedOffsets(names.id()).keySet().stream()
                                .map(TopicPartition::topic))
                .filter(topic ->
                        names.isCopy(topic) && (read.contains(topic) || read.contains(names.declaredName(topic))))
                .collect(Collectors.toSet());
    }
}
