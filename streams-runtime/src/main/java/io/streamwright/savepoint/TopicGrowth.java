package io.streamwright.savepoint;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import io.streamwright.control.StateDescription;
import io.streamwright.savepoint.SavedTopic.Role;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Derives how each topic of an application grows, as its topology will at the next start. Immutable. */
final class TopicGrowth {
    /** The stores and internal topics in use, by their names in the deployment record. Forwarded edits follow their stores. */
    final Map<String, StateDescription> used;

    /** The counts that the state is partitioned by. An input may have grown since. */
    private final Map<String, Integer> before = new HashMap<>();

    private final Map<String, Integer> after = new HashMap<>();

    TopicGrowth(Manifest manifest, Rescaling rescaling) {
        this.used = ImmutableMap.copyOf(
                Maps.filterValues(manifest.descriptions(), store -> !store.isOrphaned() && !store.holdsEdits()));
        if (used.values().stream().anyMatch(store -> store.partitioning().isEmpty())
                || (used.isEmpty()
                        && !manifest.topics(Role.CHANGELOG, Role.REPARTITION).stream()
                                .allMatch(manifest::holdsReplays))) {
            throw new SavepointException(
                    "application " + manifest.applicationId()
                            + " has not recorded how its stores are partitioned. Start it once with this version of the library, before any topic grows");
        }
        used.values().forEach(store -> before.putAll(store.inputs()));
        after.putAll(before);
        for (SavedTopic topic : manifest.topics()) {
            before.putIfAbsent(topic.name(), topic.partitions().size());
            after.put(topic.name(), topic.partitions().size());
        }
        SetMultimap<String, String> sizedBy = TreeMultimap.create();
        used.values()
                .forEach(store ->
                        sizedBy.putAll(store.partitioning().orElseThrow().sizedBy()));
        Set<String> inputs = new TreeSet<>(Lists.transform(manifest.topics(Role.INPUT), SavedTopic::name));
        Set<String> sized =
                Sets.union(inputs, Sets.filter(sizedBy.keySet(), topic -> sizedBy.containsEntry(topic, topic)));
        requireAmong(rescaling.topics, sized, "input or explicitly sized topic");
        requireAmong(
                rescaling.partitioners.keySet(), Sets.union(inputs, sizedBy.keySet()), "input or repartition topic");
        requireAmong(
                Sets.union(rescaling.staying, rescaling.recordKeys.keySet()),
                used.keySet().stream().map(TopicGrowth::storeName).collect(Collectors.toSet()),
                "store");

        (rescaling.topics.isEmpty() ? inputs : rescaling.topics).forEach(topic -> grow(topic, rescaling.partitions));
        sizedBy.asMap().forEach(this::follow);
        used.values().stream()
                .filter(StateDescription::hasOwnChangelog)
                .forEach(store -> after.put(store.topic(), ofTasks(store).after()));
    }

    /** Returns the name of a store, given that in the deployment record, which lists a custom one by its changelog. */
    static String storeName(String recorded) {
        return recorded.replaceFirst("^topic (.+)-changelog$", "$1");
    }

    private static void requireAmong(Set<String> names, Set<String> known, String kind) {
        if (!known.containsAll(names)) {
            throw new SavepointException("the application has no " + kind + " " + Sets.difference(names, known)
                    + ". Choose among " + new TreeSet<>(Sets.filter(known, name -> !name.contains(" "))));
        }
    }

    private void grow(String topic, int count) {
        if (of(topic).after() > count) {
            throw new SavepointException("topic " + topic + " has " + of(topic).after()
                    + " partitions, and a topic cannot lose any. Choose a higher number than " + count
                    + ", or other topics with --topic");
        }
        after.put(topic, count);
    }

    private void follow(String topic, Collection<String> sizes) {
        Map<String, Integer> counts = Maps.toMap(sizes, size -> of(size).after());
        if (sizes.contains(topic) && Set.copyOf(counts.values()).size() > 1) {
            throw new SavepointException(
                    "joined topics need the same number of partitions, but would have " + counts
                            + ". List each with --topic. For a repartition topic, also change its number of partitions in the code");
        }
        after.put(topic, Collections.max(counts.values()));
    }

    Growth of(String topic) {
        return new Growth(before.getOrDefault(topic, 1), after.getOrDefault(topic, 1));
    }

    /** Returns the growth of the tasks that have a store. */
    Growth ofTasks(StateDescription store) {
        return ofLargest(store.partitioning().orElseThrow().sizedBy().keySet());
    }

    Growth ofLargest(Set<String> topics) {
        return new Growth(
                topics.stream().mapToInt(topic -> of(topic).before()).max().orElse(1),
                topics.stream().mapToInt(topic -> of(topic).after()).max().orElse(1));
    }

    boolean changesNothing() {
        return before.equals(after);
    }
}
