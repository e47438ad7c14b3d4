package io.streamwright.runtime.deployment;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;

/**
 * The description of a store that is saved in the application's deployment topic, so that later starts can detect
 * incompatible changes.
 *
 * <p>Stored as UTF-8 lines of {@code name=value}. Unknown names are ignored, so later versions can add some.
 *
 * @param shape the kind of store, with its window definition
 * @param topic the changelog or source topic from which it is restored; empty if logging is disabled
 * @param topicId the id of that topic; empty if it does not exist
 * @param writtenTo the id of the deployment topic that this description was written to; a mismatch reveals a copy on
 *     another cluster, where {@code topicId} does not apply
 * @param inputs the partition count of each topic that the store's tasks read
 * @param sources the source topics whose records reach the store's tasks, directly or through repartition topics
 * @param outputs the topics without generated names that its operators' results reach; empty in the records of earlier releases
 * @param emitsOnClose whether its windows are emitted only when they close; false in the records of earlier releases
 * @param isOrphaned whether the application has since run without the store
 */
record StoreRecord(
        String shape,
        String topic,
        String topicId,
        String writtenTo,
        Map<String, Integer> inputs,
        Set<String> sources,
        Set<String> outputs,
        boolean emitsOnClose,
        boolean isOrphaned) {
    private static final String REPARTITION = "repartition topic";
    private static final Splitter LIST = Splitter.on(',').omitEmptyStrings();

    StoreRecord {
        inputs = ImmutableSortedMap.copyOf(inputs);
        sources = ImmutableSortedSet.copyOf(sources);
        outputs = ImmutableSortedSet.copyOf(outputs);
    }

    /**
     * Describes a repartition topic whose reader has no store. Earlier releases take it for a store without a changelog, and
     * remove its record.
     */
    static StoreRecord ofRepartition(String topic, int partitions) {
        return new StoreRecord(REPARTITION, "", "", "", Map.of(topic, partitions), Set.of(), Set.of(), false, false);
    }

    /**
     * Parses a stored record.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static StoreRecord fromBytes(byte[] bytes) {
        Map<String, String> fields = Splitter.on('\n')
                .withKeyValueSeparator(Splitter.on('=').limit(2))
                .split(new String(bytes, StandardCharsets.UTF_8));
        return new StoreRecord(
                required(fields, "shape"),
                required(fields, "topic"),
                required(fields, "topic.id"),
                required(fields, "written.to"),
                Maps.transformValues(
                        LIST.withKeyValueSeparator(':').split(required(fields, "inputs")), Integer::valueOf),
                Set.copyOf(LIST.splitToList(required(fields, "sources"))),
                Set.copyOf(LIST.splitToList(fields.getOrDefault("outputs", ""))),
                Boolean.parseBoolean(fields.get("emits.on.close")),
                Boolean.parseBoolean(required(fields, "orphaned")));
    }

    private static String required(Map<String, String> fields, String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("field " + name + " is missing");
        }
        return value;
    }

    byte[] toBytes() {
        return String.join(
                        "\n",
                        "shape=" + shape,
                        "topic=" + topic,
                        "topic.id=" + topicId,
                        "written.to=" + writtenTo,
                        "inputs=" + Joiner.on(',').withKeyValueSeparator(':').join(inputs),
                        "sources=" + String.join(",", sources),
                        "outputs=" + String.join(",", outputs),
                        "emits.on.close=" + emitsOnClose,
                        "orphaned=" + isOrphaned)
                .getBytes(StandardCharsets.UTF_8);
    }

    boolean isStore() {
        return !shape.equals(REPARTITION);
    }

    boolean hasOwnChangelog() {
        return !topic.isEmpty() && !inputs.containsKey(topic);
    }

    StoreRecord orphaned() {
        return new StoreRecord(shape, topic, topicId, writtenTo, inputs, sources, outputs, emitsOnClose, true);
    }
}
