package io.streamwright.control;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import io.streamwright.log.TopicSpec;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.StoreRole;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The description of a store or an internal topic that is saved in the application's deployment topic, so that later starts can detect
 * incompatible changes.
 *
 * @param shape the kind of store, with its window definition
 * @param topic the changelog or source topic from which it is restored; empty if logging is disabled
 * @param topicId the id of that topic; empty if it does not exist
 * @param writtenTo the id of the deployment topic that this description was written to; a mismatch reveals a copy on
 *     another cluster, where {@code topicId} does not apply
 * @param inputs the partition count of each topic that the store's tasks read
 * @param sources the source topics whose records reach the store's tasks, directly or through repartition topics
 * @param outputs the topics without generated names that its operators' results reach; may lack some if there is no partitioning
 * @param partitioning empty if it is not known
 * @param grown the inputs that were rescaled, whose older records are no longer in the partitions of their keys; true for one whose
 *     keys the rows have followed by the default partitioner
 * @param emitsOnClose whether its windows are emitted only when they close; false if that is not known
 * @param notes what the checks of later starts and of commands need beyond that
 * @param isOrphaned whether the application has since run without the store
 */
public record StateDescription(
        String shape,
        String topic,
        String topicId,
        String writtenTo,
        Map<String, Integer> inputs,
        Set<String> sources,
        Set<String> outputs,
        RecordedSerdes serdes,
        Optional<Partitioning> partitioning,
        Map<String, Boolean> grown,
        boolean emitsOnClose,
        Notes notes,
        boolean isOrphaned) {
    private static final String REPARTITION = "repartition topic";
    private static final String CHANGELOG = "changelog topic";
    private static final String EDITS = "forwarded edits";

    public StateDescription {
        inputs = ImmutableSortedMap.copyOf(inputs);
        sources = ImmutableSortedSet.copyOf(sources);
        outputs = ImmutableSortedSet.copyOf(outputs);
        grown = ImmutableSortedMap.copyOf(grown);
    }

    /** Describes a repartition topic, or the changelog of a custom store. */
    public static StateDescription ofTopic(TopicSpec topic, boolean isInput, Partitioning partitioning) {
        return isInput
                ? withoutOperator(REPARTITION, "", Map.of(topic.name(), topic.partitions()), Optional.of(partitioning))
                : withoutOperator(CHANGELOG, topic.name(), Map.of(), Optional.of(partitioning));
    }

    /** Returns the name under which an internal topic is recorded. */
    public static String nameOfTopic(String applicationId, String topic) {
        return "topic " + topic.substring(applicationId.length() + 1);
    }

    /** Describes a repartition topic that is not on record. */
    public static StateDescription ofUnrecordedTopic() {
        return withoutOperator(REPARTITION, "", Map.of(), Optional.empty());
    }

    /** Describes a key-value store that no topology has used yet. */
    public static StateDescription ofNewStore(String changelog) {
        return withoutOperator(StoreRole.KEY_VALUE_STORE, changelog, Map.of(), Optional.empty());
    }

    /** Describes a store of {@link io.streamwright.store.RowEdits}. */
    public static StateDescription ofEdits(String changelog) {
        return withoutOperator(
                EDITS,
                changelog,
                Map.of(),
                Optional.of(new Partitioning(
                        RowKind.TABLE,
                        Partitioning.Owner.UNKNOWN,
                        ImmutableSetMultimap.of(),
                        Set.of(),
                        0,
                        Map.of(),
                        "",
                        Set.of(),
                        0,
                        true)));
    }

    private static StateDescription withoutOperator(
            String shape, String topic, Map<String, Integer> inputs, Optional<Partitioning> partitioning) {
        return new StateDescription(
                shape,
                topic,
                "",
                "",
                inputs,
                Set.of(),
                Set.of(),
                RecordedSerdes.UNKNOWN,
                partitioning,
                Map.of(),
                false,
                Notes.NONE,
                false);
    }

    public boolean isStore() {
        return !shape.equals(REPARTITION) && !shape.equals(CHANGELOG) && !holdsEdits();
    }

    public boolean holdsEdits() {
        return shape.equals(EDITS);
    }

    /** Returns whether it keeps single records in windows, as a stream join does. No operator keeps its time in such a store. */
    public boolean isOfStreamJoin() {
        return shape.equals(StoreRole.WITH_DUPLICATES);
    }

    /** Returns whether it holds the windows or sessions of a DSL aggregation, which adds their definition to the shape. */
    public boolean isOfWindowedAggregation() {
        return shape.matches("(window|session) store \\((?!size \\d+ ms\\)).*");
    }

    public boolean hasOwnChangelog() {
        return !topic.isEmpty() && !inputs.containsKey(topic);
    }

    public StateDescription noting(UnaryOperator<Notes> change) {
        return new StateDescription(
                shape,
                topic,
                topicId,
                writtenTo,
                inputs,
                sources,
                outputs,
                serdes,
                partitioning,
                grown,
                emitsOnClose,
                change.apply(notes),
                isOrphaned);
    }

    public StateDescription orphaned() {
        return with(topic, inputs, serdes, grown, true);
    }

    /** Returns this record with its serdes, and with the history of the record that it replaces. */
    public StateDescription following(@Nullable StateDescription before, RecordedSerdes changed) {
        return with(topic, inputs, changed, before == null ? grown : before.grown, isOrphaned);
    }

    /** Returns the record for the store after keys or values were converted, which may have changed their type. */
    public StateDescription converted(Predicate<String> isConverted) {
        return following(this, serdes.withoutTypes(isConverted));
    }

    /** Returns the record for the store after its rows were moved to a changelog with other partitions. */
    public StateDescription rescaled(String changelog, ToIntFunction<String> newCount, Set<String> hashedInputs) {
        Map<String, Integer> counts = Maps.toMap(inputs.keySet(), newCount::applyAsInt);
        Map<String, Boolean> all = new HashMap<>(grown);
        Maps.difference(inputs, counts)
                .entriesDiffering()
                .keySet()
                .forEach(input -> all.put(input, hashedInputs.contains(input)));
        return with(changelog, counts, serdes, all, isOrphaned);
    }

    /** Replaces the parts that change during a store's life. */
    private StateDescription with(
            String newTopic,
            Map<String, Integer> newInputs,
            RecordedSerdes newSerdes,
            Map<String, Boolean> newGrown,
            boolean orphaned) {
        return new StateDescription(
                shape,
                newTopic,
                topicId,
                writtenTo,
                newInputs,
                sources,
                outputs,
                newSerdes,
                partitioning,
                newGrown,
                emitsOnClose,
                notes,
                orphaned);
    }

    /** Returns the record for a copy of the store, whose internal topics are new and may have other names. */
    public StateDescription copied(UnaryOperator<String> newName) {

        Set<String> newOutputs = outputs.stream().map(newName).collect(Collectors.toSet());
        return new StateDescription(
                shape,
                newName.apply(topic),
                "",
                "",
                withNewNames(inputs, newName),
                sources.stream().map(newName).collect(Collectors.toSet()),
                newOutputs,
                serdes,
                partitioning.map(known -> known.renamed(newName)),
                withNewNames(grown, newName),
                emitsOnClose,
                notes,
                isOrphaned);
    }

    static <V> Map<String, V> withNewNames(Map<String, V> byTopic, UnaryOperator<String> newName) {
        Map<String, V> renamed = new HashMap<>();
        byTopic.forEach((topic, value) -> renamed.put(newName.apply(topic), value));
        return renamed;
    }
}
