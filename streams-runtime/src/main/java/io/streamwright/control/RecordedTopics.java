package io.streamwright.control;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskLayout;
import io.streamwright.log.TopicSpec;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ShadowTopics;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics of an application, as its deployment record lists them. Commands rely on this list, because ACLs filter every
 * list that the cluster gives.
 *
 * @param internal the settings with which the application creates each internal topic; none if they are unknown
 * @param routable the inputs to which the application may write through a topic name extractor, if it has several. A shadow has their copies here
 * @param globals the topics of its global stores
 * @param common its {@code topic.} settings, without the prefix
 * @param isComplete false if the list was derived from the stores or offsets, as after Kafka Streams
 * @param ignoresPartitioner whether its keys are placed by their hash even if {@code partitioner.class} is set, because its rows were
 */
public record RecordedTopics(
        Map<String, Map<String, String>> internal,
        Set<String> inputs,
        Set<String> outputs,
        Set<String> routable,
        Set<String> globals,
        Map<String, String> common,
        boolean isComplete,
        boolean ignoresPartitioner) {

    public RecordedTopics {
        internal = ImmutableSortedMap.copyOf(internal);
        inputs = ImmutableSortedSet.copyOf(inputs);
        outputs = ImmutableSortedSet.copyOf(outputs);
        routable = ImmutableSortedSet.copyOf(routable);
        globals = ImmutableSortedSet.copyOf(globals);
        common = ImmutableSortedMap.copyOf(common);
    }

    public static RecordedTopics of(Blueprint topology, TaskLayout layout, StreamsConfig config) {
        Map<String, Map<String, String>> internal =
                layout.internalTopics().stream().collect(Collectors.toMap(TopicSpec::name, TopicSpec::config));
        boolean choosesTopics =
                topology.sinks().stream().anyMatch(sink -> sink.topic().isEmpty());
        Set<String> inputs = Sets.difference(layout.inputPartitions(_ -> true).keySet(), internal.keySet());
        return new RecordedTopics(
                internal,
                inputs,
                Sets.union(
                        Sets.difference(ShadowTopics.writtenFor(topology, config), internal.keySet()),
                        outputsIn(config)),
                choosesTopics && inputs.size() > 1
                        ? inputs.stream()
                                .map(input -> ShadowTopics.writtenFor(input, config))
                                .collect(Collectors.toSet())
                        : Set.of(),
                layout.globalInputs().keySet().stream()
                        .map(TopicPartition::topic)
                        .collect(Collectors.toSet()),
                config.topicSettings(),
                true,
                false);
    }

    /** Returns the topics for dead letters and late records. */
    public static Set<String> outputsIn(StreamsConfig config) {
        return Stream.of(
                        StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG,
                        StreamsConfig.LATE_RECORDS_TOPIC_CONFIG)
                .flatMap(setting -> Stream.ofNullable(config.getString(setting)))
                .map(topic -> ShadowTopics.writtenFor(topic, config))
                .collect(Collectors.toSet());
    }

    /** Returns the topics that the descriptions of stores mention. */
    public static RecordedTopics derivedFrom(Collection<StateDescription> stores) {
        Set<String> internal = new HashSet<>();
        Set<String> inputs = new HashSet<>();
        Set<String> outputs = new HashSet<>();
        for (StateDescription store : stores) {
            if (store.hasOwnChangelog()) {
                internal.add(store.topic());
            }
            internal.addAll(Sets.difference(store.inputs().keySet(), store.sources()));
            if (!store.isOrphaned()) {
                inputs.addAll(store.sources());
                outputs.addAll(store.outputs());
            }
        }
        return new RecordedTopics(
                Maps.toMap(internal, _ -> Map.of()),
                inputs,
                Sets.difference(outputs, internal),
                Set.of(),
                Set.of(),
                Map.of(),
                false,
                true);
    }

    /** Returns whether the application writes, or may write, a topic. */
    public boolean mayWrite(String topic) {
        return outputs.contains(topic) || routable.contains(topic);
    }

    /** Returns whether a command could go wrong without this record. */
    public boolean isNeeded() {
        return !internal.isEmpty() || !Collections.disjoint(outputs, Sets.union(inputs, globals));
    }

    /** Returns the application's {@code topic.} settings, overridden by those of a command. */
    public Map<String, String> commonWith(StreamsConfig command) {
        Map<String, String> all = new HashMap<>(common);
        all.putAll(command.topicSettings());
        return all;
    }

    /** Returns a copy that also lists these internal topics. */
    public RecordedTopics with(Collection<String> moreInternal) {
        Map<String, Map<String, String>> all = new HashMap<>(internal);
        moreInternal.forEach(topic -> all.putIfAbsent(topic, Map.of()));
        return new RecordedTopics(all, inputs, outputs, routable, globals, common, isComplete, ignoresPartitioner);
    }

    /** Returns a copy for a restored application, which has only the internal topics that have a new name. */
    public RecordedTopics renamed(Map<String, String> newNames) {
        Map<String, Map<String, String>> renamed = new HashMap<>();
        newNames.forEach((former, name) -> renamed.put(name, internal.getOrDefault(former, Map.of())));
        return new RecordedTopics(renamed, inputs, outputs, routable, globals, common, isComplete, ignoresPartitioner);
    }

    /** Returns the copies of its own outputs that a shadow reads. */
    public Set<String> readCopies(ShadowTopics names) {
        return Sets.filter(Sets.union(inputs, globals), names::isCopy);
    }

    /** Returns the topics that a shadow has once it is live. */
    public RecordedTopics live(ShadowTopics names) {
        Set<String> real = outputs.stream().map(names::declaredName).collect(Collectors.toSet());
        return new RecordedTopics(
                internal,
                inputs,
                Sets.union(real, readCopies(names)),
                routable.stream().map(names::declaredName).collect(Collectors.toSet()),
                globals,
                common,
                isComplete,
                ignoresPartitioner);
    }

    public RecordedTopics ignoringPartitioner(boolean ignores) {
        return new RecordedTopics(internal, inputs, outputs, routable, globals, common, isComplete, ignores);
    }
}
