package io.streamwright.migration;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Enums;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import io.streamwright.control.Derivation;
import io.streamwright.control.EditMarks;
import io.streamwright.control.Fill;
import io.streamwright.control.InputUse;
import io.streamwright.control.Notes;
import io.streamwright.control.OperatorGraph;
import io.streamwright.control.Partitioning;
import io.streamwright.control.PresentValue;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.RecordedOperator;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import io.streamwright.control.StateGaps;
import io.streamwright.topology.RowKind;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Reads the state in the records and savepoints of releases up to 1daf23ee. Each entry has lines of {@code name=value}, and describes a store
 * or an internal topic. The graph, the fill, the gaps and the marks of edits pose as orphaned topics, with their content in fields that begin
 * with {@code note.}.
 */
public final class OlderState {
    private static final String FILL = "application fill";
    private static final String GAPS = "application gaps";
    private static final String EDITS = "application edits";
    private static final String NOTE = "note.";
    private static final Splitter LIST = Splitter.on(',').omitEmptyStrings();

    private OlderState() {}

    /**
     * Reads the entries, by their keys.
     *
     * @throws IllegalArgumentException if one is malformed
     */
    public static RecordedState read(Map<String, String> texts) {
        // A release that did not know the other entries has copied them into its savepoints.
        Map<String, Map<String, String>> entries =
                Map.copyOf(Maps.transformValues(Maps.filterKeys(texts, OlderEntries::isOfState), OlderState::fieldsOf));
        // The notes of the others have names of their own, such as those of stores.
        Map<String, StateDescription> all = new HashMap<>(Maps.transformValues(
                Maps.filterKeys(
                        entries,
                        key -> !key.startsWith(OlderGraph.PREFIX)
                                && !List.of(FILL, GAPS, EDITS).contains(key)),
                OlderState::parse));
        Optional<RecordedFill> fill =
                Optional.ofNullable(entries.get(FILL)).flatMap(fields -> fillIn(parse(fields), fields));
        Optional<OperatorGraph> graph = OlderGraph.read(entries);
        Set<String> inGraph = graph.stream()
                .flatMap(known -> known.nodes().stream())
                .flatMap(node -> node.stores().stream())
                .collect(Collectors.toSet());
        boolean areUntraced = areUntraced(all.values());
        all.replaceAll((name, store) -> {
            if (store.holdsEdits()) { // it posed as the buffer of a suppress
                StateDescription edits = StateDescription.ofEdits(store.topic());
                return store.isOrphaned() ? edits.orphaned() : edits;
            }
            return store.isStore() && (store.isOrphaned() || !inGraph.contains(name))
                    ? store.noting(notes ->
                            notes.withOperator(Optional.of(operatorIn(requireNonNull(entries.get(name)), areUntraced))))
                    : store;
        });
        Map<String, String> gaps = entries.getOrDefault(GAPS, Map.of());
        Map<String, String> edits = entries.getOrDefault(EDITS, Map.of());
        return new RecordedState(
                all,
                graph,
                fill,
                new StateGaps(set(gaps, "stores"), set(gaps, "abandoned")),
                EditMarks.of(
                        edits.keySet().stream()
                                .filter(name -> name.startsWith(NOTE))
                                .map(name -> name.substring(NOTE.length()))
                                .collect(Collectors.toMap(place -> place, place -> map(edits, place, Long::valueOf))),
                        areUntraced));
    }

    /** Returns whether a release before 049d7639 has described the stores. It noted neither their inputs, nor edits, nor fills. */
    static boolean areUntraced(Collection<StateDescription> stores) {
        List<StateDescription> inUse = stores.stream()
                .filter(store -> store.isStore() && !store.isOrphaned())
                .toList();
        return !inUse.isEmpty()
                && inUse.stream().allMatch(store -> store.notes().needs().isEmpty());
    }

    /** Reads the digests. Release 049d7639 has all of them, and earlier ones only some. */
    private static RecordedOperator operatorIn(Map<String, String> fields, boolean isUntraced) {
        return new RecordedOperator(
                note(fields, "surroundings"),
                note(fields, "operators")
                        .map(kinds -> new Derivation(
                                kinds,
                                set(fields, "tables"),
                                note(fields, "methods").map(LIST::splitToList))),
                isUntraced);
    }

    private static Optional<RecordedFill> fillIn(StateDescription entry, Map<String, String> fields) {
        boolean isRestored = !entry.writtenTo().equals("original");
        return note(fields, "id")
                .map(id -> new RecordedFill(
                        new Fill(
                                Long.parseLong(id),
                                set(fields, "targets"),
                                set(fields, "cleared"),
                                set(fields, "quiet"),
                                offsets(fields, "outdated.below")),
                        isRestored ? "" : note(fields, "topology").orElse(""),
                        entry.inputs(),
                        offsets(fields, "tool.offsets"),
                        set(fields, "earlier"),
                        set(fields, "racing")));
    }

    private static StateDescription parse(Map<String, String> fields) {
        return new StateDescription(
                required(fields, "shape"),
                required(fields, "topic"),
                required(fields, "topic.id"),
                required(fields, "written.to"),
                Maps.transformValues(
                        LIST.withKeyValueSeparator(':').split(required(fields, "inputs")), Integer::valueOf),
                Set.copyOf(LIST.splitToList(required(fields, "sources"))),
                Set.copyOf(LIST.splitToList(fields.getOrDefault("outputs", ""))),
                serdesIn(fields),
                partitioningIn(fields),
                Maps.transformValues(
                        LIST.withKeyValueSeparator(':').split(fields.getOrDefault("grown", "")), Boolean::valueOf),
                Boolean.parseBoolean(fields.get("emits.on.close")),
                notesIn(fields),
                Boolean.parseBoolean(required(fields, "orphaned")));
    }

    static Map<String, String> fieldsOf(String text) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String line : text.split("\n", -1)) {
            int equals = line.indexOf('=');
            if (equals < 0 || fields.put(line.substring(0, equals), line.substring(equals + 1)) != null) {
                throw new IllegalArgumentException("line '" + line + "' is no field, or repeats one");
            }
        }
        return fields;
    }

    private static String required(Map<String, String> fields, String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("field " + name + " is missing");
        }
        return value;
    }

    private static RecordedSerdes serdesIn(Map<String, String> fields) {
        Map<String, String> types = Maps.filterKeys(fields, name -> name.endsWith(".type"));
        return new RecordedSerdes(
                types,
                Maps.asMap(types.keySet(), field -> fields.getOrDefault(field + ".encoding", "")),
                fields.getOrDefault("key.serializer", ""),
                Maps.transformValues(Maps.filterKeys(fields, name -> name.endsWith(".window.bytes")), Integer::valueOf),
                Boolean.parseBoolean(fields.get("serdes.headers")),
                Optional.ofNullable(fields.get("serdes.accepted"))
                        .map(ids ->
                                Set.copyOf(Splitter.on(',').omitEmptyStrings().splitToList(ids))));
    }

    private static Optional<Partitioning> partitioningIn(Map<String, String> fields) {
        Optional<RowKind> declared = kindIn(fields, "role");
        Optional<RowKind> kind = declared.or(() -> kindIn(fields, "rows"));
        ImmutableSetMultimap.Builder<String, String> sizedBy = ImmutableSetMultimap.builder();
        LIST.withKeyValueSeparator(':')
                .split(fields.getOrDefault("sized.by", ""))
                .forEach(
                        (topic, sizes) -> sizedBy.putAll(topic, Splitter.on(' ').split(sizes)));
        return kind.map(known -> new Partitioning(
                known,
                Enums.getIfPresent(Partitioning.Owner.class, fields.getOrDefault("rows.owner", ""))
                        .or(Partitioning.Owner.UNKNOWN),
                sizedBy.build(),
                Set.copyOf(LIST.splitToList(fields.getOrDefault("keyed.by", ""))),
                Integer.parseInt(fields.getOrDefault("unhashed.bytes", "0")),
                Maps.transformValues(
                        LIST.withKeyValueSeparator(':').split(fields.getOrDefault("windowed.inputs", "")),
                        Integer::parseInt),
                fields.getOrDefault("subscribers", ""),
                Set.copyOf(LIST.splitToList(fields.getOrDefault("later.stores", ""))),
                Long.parseLong(fields.getOrDefault("retention.ms", "0")),
                declared.isPresent()));
    }

    private static Optional<RowKind> kindIn(Map<String, String> fields, String name) {
        return Enums.getIfPresent(RowKind.class, fields.getOrDefault(name, "")).toJavaUtil();
    }

    private static Notes notesIn(Map<String, String> fields) {
        return new Notes(
                note(fields, "needs").map(_ -> map(fields, "needs", InputUse::valueOf)),
                map(fields, "input.ids", Uuid::fromString),
                map(fields, "former.input", Long::valueOf),
                note(fields, "adopted").map(Long::valueOf),
                set(fields, "present.values").stream()
                        .map(PresentValue::valueOf)
                        .collect(Collectors.toSet()),
                note(fields, "filled").map(Long::valueOf),
                set(fields, "reads"),
                note(fields, "stopped.at").map(_ -> map(fields, "stopped.at", Long::valueOf)),
                Optional.empty());
    }

    private static Optional<String> note(Map<String, String> fields, String name) {
        return Optional.ofNullable(fields.get(NOTE + name));
    }

    private static Set<String> set(Map<String, String> fields, String name) {
        return ImmutableSortedSet.copyOf(LIST.split(note(fields, name).orElse("")));
    }

    /** Keeps the order of the items. */
    private static <V> Map<String, V> map(Map<String, String> fields, String name, Function<String, V> value) {
        return ImmutableMap.copyOf(Maps.transformValues(
                LIST.withKeyValueSeparator(':').split(note(fields, name).orElse("")), value::apply));
    }

    private static Map<TopicPartition, Long> offsets(Map<String, String> fields, String name) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (String item : set(fields, name)) {
            var parts = new Fields(Splitter.on(':').splitToList(item));
            offsets.put(parts.partition(0), parts.number(2));
        }
        return offsets;
    }
}
