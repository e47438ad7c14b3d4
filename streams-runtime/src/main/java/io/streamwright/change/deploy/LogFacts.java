package io.streamwright.change.deploy;

import com.google.common.base.Suppliers;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.Streams;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.RecordedState;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.UnfinishedRepair;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.topology.Blueprint;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * What the log says about an application's earlier runs. Offsets are read when a check first asks for them, since most starts change nothing.
 *
 * <p>Used for one comparison, on one thread.
 */
final class LogFacts {
    private final String applicationId;
    private final Blueprint topology;
    private final TaskLayout layout;
    private final LogAdmin topics;
    private final DeploymentImage image;
    private final Supplier<Map<TopicPartition, OffsetAndMetadata>> committed;
    private final Set<String> existing;
    private final Set<String> missingChangelogs;
    private final Map<String, Uuid> ids;

    /**
     * Reads the topics.
     *
     * @param missingEarlier the {@link #missingChangelogs} of this start's previous comparison
     * @param outputs those of tables
     * @throws IncompatibleDeploymentException if a repair has not ended
     */
    LogFacts(
            Declaration declared,
            DeploymentImage image,
            LogAdmin topics,
            Set<String> missingEarlier,
            Set<String> outputs) {
        this.applicationId = declared.applicationId();
        this.topology = declared.topology();
        this.layout = declared.layout();
        this.topics = topics;
        this.image = image;
        this.committed = Suppliers.memoize(() -> topics.lastCommittedOffsets(applicationId));
        Supplier<Set<String>> listed = Suppliers.memoize(topics::names);
        UnfinishedRepair.refuseStart(committed, listed, applicationId, image.deployment());
        this.existing = existingTopics(topics, listed.get(), image.deployment().descriptions());
        List<String> ofStores =
                declared.stores().values().stream().map(DeclaredStore::topic).toList();
        this.missingChangelogs = new HashSet<>(missingEarlier);
        Stream.concat(ofStores.stream(), layout.internalTopics().stream().map(TopicSpec::name))
                .filter(topic -> !existing.contains(topic))
                .forEach(missingChangelogs::add);
        List<String> identified = Streams.concat(
                        Stream.of(DeploymentTopic.nameFor(applicationId)),
                        ofStores.stream(),
                        declared.readers().uses().rowKeySet().stream(),
                        outputs.stream())
                .filter(existing::contains)
                .distinct()
                .toList();
        this.ids = identified.isEmpty() ? Map.of() : topics.topicIds(identified);
    }

    /** A topic of the last deployment that the ACLs now hide may hold pending work, so it counts as existing. */
    private static Set<String> existingTopics(
            LogAdmin topics, Set<String> listed, Map<String, StateDescription> before) {
        Set<String> existing = new HashSet<>(listed);
        for (String topic : RecordedTopics.derivedFrom(
                        Maps.filterValues(before, store -> !store.isOrphaned()).values())
                .internal()
                .keySet()) {
            try {
                if (!existing.contains(topic)) {
                    existing.addAll(topics.partitionCounts(Set.of(topic)).keySet());
                }
            } catch (TopicAuthorizationException hidden) {
                existing.add(topic);
            }
        }
        return existing;
    }

    LogAdmin topics() {
        return topics;
    }

    DeploymentImage image() {
        return image;
    }

    /** Returns the recorded descriptions. */
    Map<String, StateDescription> before() {
        return recorded().descriptions();
    }

    RecordedState recorded() {
        return image.deployment().state();
    }

    Map<TopicPartition, OffsetAndMetadata> committed() {
        return committed.get();
    }

    Set<String> existing() {
        return existing;
    }

    /** Returns the topics of the topology that did not exist when this start began. It may have created them since. */
    Set<String> missingChangelogs() {
        return missingChangelogs;
    }

    /** Returns the ids of the deployment topic, of the stores' changelogs and inputs, and of the tables' outputs. */
    Map<String, Uuid> ids() {
        return ids;
    }

    /** Returns one of the {@link #ids}; empty if its topic is missing. */
    String idOf(String topic) {
        return Objects.toString(ids.get(topic), "");
    }

    /** Returns whether an earlier run may have written to a store. */
    boolean mayHaveRows(StateDescription store) {
        return existing.contains(store.topic())
                ? hasRecords(store.topic())
                : store.topic().isEmpty() && hasProcessed(store.sources());
    }

    /** Returns whether an existing topic has records. */
    boolean hasRecords(String topic) {
        List<TopicPartition> partitions =
                partitionsOf(topic, topics.partitionCounts(Set.of(topic)).getOrDefault(topic, 0));
        return !topics.startOffsets(partitions).equals(topics.endOffsets(partitions));
    }

    /** Returns whether an input still begins at offset 0. */
    boolean hasAllRecords(String input) {
        int count = layout.inputPartitions(_ -> true).getOrDefault(input, 0);
        return topics.startOffsets(partitionsOf(input, count)).values().stream().allMatch(offset -> offset == 0);
    }

    /**
     * Returns whether a task, rather than a reset tool, committed a positive offset for one of the topics. Tasks commit
     * their stream time as offset metadata, here and in Kafka Streams; tools commit no metadata.
     */
    boolean hasProcessed(Set<String> sources) {
        return Maps.filterKeys(committed(), input -> sources.contains(input.topic())).values().stream()
                .anyMatch(offset -> offset.offset() > 0 && !offset.metadata().isEmpty());
    }

    /** Returns those of some internal topics that have records. A reset empties the topics that it cannot delete. */
    Set<String> written(List<String> names) {
        Map<TopicPartition, Long> ends = Maps.filterValues(endsOf(names), end -> end > 0);
        Map<TopicPartition, Long> starts = ends.isEmpty() ? Map.of() : topics.startOffsets(ends.keySet());
        return Maps.difference(starts, ends).entriesDiffering().keySet().stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    /** Returns the source nodes that have had records, and their topics. A tool that has moved the offsets commits no metadata, and has passed no row to any operator. */
    Multimap<String, String> consumed() {
        Multimap<String, String> topicsBySource = HashMultimap.create();
        layout.tasks()
                .forEach(task -> task.inputs().forEach((input, source) -> {
                    OffsetAndMetadata offset = committed().get(input);
                    boolean restores = topology.storeRestoredFrom(input.topic(), applicationId)
                            .isPresent();
                    if (offset != null
                            && offset.offset() > 0
                            && (restores || !offset.metadata().isEmpty())) {
                        topicsBySource.put(source, input.topic());
                    }
                }));
        return topicsBySource;
    }

    /** Returns the end offsets of those of some internal topics that exist. */
    Map<TopicPartition, Long> endsOf(List<String> names) {
        List<TopicPartition> partitions = layout.internalTopics().stream()
                .filter(topic -> names.contains(topic.name()) && existing.contains(topic.name()))
                .flatMap(topic -> partitionsOf(topic.name(), topic.partitions()).stream())
                .toList();
        return partitions.isEmpty() ? Map.of() : topics.endOffsets(partitions);
    }

    private static List<TopicPartition> partitionsOf(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }
}
