package io.streamwright.change.command;

import static org.apache.kafka.common.acl.AclOperation.READ;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.command.Preflight.Presence;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.Deployment;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.RepairMark;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.UnfinishedRepair;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * What an application has in its log: its deployment record, compared with what this user sees.
 *
 * @param recorded the topics that the application is known to have
 * @param offsets the group's, of existing topics
 * @param mark of an earlier command that has not finished
 */
public record Inventory(
        Preflight check,
        Deployment deployment,
        RecordedTopics recorded,
        OwnTopics own,
        Map<TopicPartition, OffsetAndMetadata> offsets,
        Optional<RepairMark> mark) {
    /** A name that no topic has, so that only a prefixed or wildcard ACL covers it. */
    private static final String PROBE = "streamwright-probe";

    /**
     * Reads the record, and notes its topics that the ACLs hide as missing ACLs.
     *
     * @param inputs topics that are not internal, whatever their names
     */
    public static Inventory take(Preflight check, Set<String> inputs) {
        ApplicationLog application = check.application();
        String deploymentTopic = DeploymentTopic.nameFor(application.id());
        if (check.presenceOf(deploymentTopic) == Presence.PRESENT) {
            check.need(deploymentTopic, READ);
        }
        check.requireAcls();
        DeploymentImage image = application.readImage();
        Deployment deployment = image.deployment();
        Set<String> listed = application.log().topics().names();
        Map<TopicPartition, OffsetAndMetadata> offsets =
                Map.copyOf(Maps.filterKeys(application.offsets(), partition -> listed.contains(partition.topic())));
        RecordedTopics ofStores =
                RecordedTopics.derivedFrom(deployment.descriptions().values());
        RecordedTopics recorded = deployment
                .topics()
                .or(() -> beforeReset(application, image, offsets))
                .orElse(ofStores)
                .with(ofStores.internal().keySet());
        for (String topic : Sets.difference(Sets.union(recorded.internal().keySet(), recorded.inputs()), listed)) {
            switch (check.presenceOf(topic)) {
                case HIDDEN -> check.need(topic, READ);
                case PRESENT, ABSENT -> check.requireAbsent(topic);
            }
        }
        if (History.hidesReplays(check, () -> image)) {
            check.need(new ReplayTopic(application.id()).name(), READ);
        }
        return new Inventory(
                check,
                deployment,
                recorded,
                OwnTopics.find(application, deployment, recorded, topicsOf(offsets.keySet()), inputs),
                offsets,
                UnfinishedRepair.find(application.log().topics(), application.id(), deployment));
    }

    /** A reset empties the deployment record. The history's copy holds until a task commits, which writes offset metadata. */
    private static Optional<RecordedTopics> beforeReset(
            ApplicationLog application, DeploymentImage image, Map<TopicPartition, OffsetAndMetadata> offsets) {
        boolean isMarked = offsets.values().stream()
                .anyMatch(offset -> RepairMark.parse(offset.metadata()).isPresent());
        return isMarked
                        || offsets.values().stream()
                                .allMatch(offset -> offset.metadata().isEmpty())
                ? History.ifAllowed(application, image).flatMap(History::topics)
                : Optional.empty();
    }

    public static Set<String> topicsOf(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toCollection(TreeSet::new));
    }

    public ApplicationLog application() {
        return check.application();
    }

    public String deploymentTopic() {
        return DeploymentTopic.nameFor(application().id());
    }

    /** Returns a topic name that only an ACL on the application's prefix covers. */
    public String probeTopic() {
        return application().id() + "-" + PROBE;
    }

    /** Returns the existing changelogs and repartition topics. */
    public Set<String> stateTopics() {
        return Sets.filter(Sets.difference(own.names(), own.unrecorded()), topic -> !topic.equals(deploymentTopic()));
    }

    public Map<TopicPartition, OffsetAndMetadata> inputOffsets() {
        return Maps.filterKeys(offsets, partition -> !own.names().contains(partition.topic()));
    }

    public Map<TopicPartition, OffsetAndMetadata> inputOffsetsWithoutTime() {
        return Maps.transformValues(inputOffsets(), offset -> new OffsetAndMetadata(offset.offset()));
    }

    /** Returns the existing inputs, also those that have no offsets. */
    public Set<String> inputs() {
        return new TreeSet<>(Sets.union(
                topicsOf(inputOffsets().keySet()),
                Sets.filter(recorded.inputs(), topic -> check.presenceOf(topic) == Presence.PRESENT)));
    }

    /**
     * Returns why the application may have topics that this user does not see, with a remedy.
     *
     * @param needsAllInputs false if the user has named the inputs that matter
     */
    public Optional<String> doubt(boolean needsAllInputs) {
        boolean lacksInputs = needsAllInputs
                && recorded.inputs().isEmpty()
                && !Set.of(new ReplayTopic(application().id()).name())
                        .containsAll(
                                Sets.union(stateTopics(), recorded.internal().keySet()));
        boolean seesAll = recorded.isComplete() || !(isHidden(probeTopic()) || (lacksInputs && isHidden(PROBE)));
        return seesAll && !isHidden(deploymentTopic())
                ? Optional.empty()
                : Optional.of("the ACLs may hide topics other than " + Sets.union(inputs(), stateTopics())
                        + ". Grant CREATE, READ and WRITE on topic " + deploymentTopic()
                        + ", and start the application once, so that it lists them there");
    }

    private boolean isHidden(String topic) {
        return check.presenceOf(topic) == Presence.HIDDEN;
    }

    /** Notes the ACLs that a savepoint needs. */
    public void needToSave() {
        stateTopics().forEach(topic -> check.need(topic, READ));
    }
}
