package io.streamwright.control;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.loop.Nonces;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The deployment record: the part of the deployment topic that describes the application's state. A start brings it up to date,
 * and a reset or restore replaces it.
 *
 * @param outputs those of tables; empty if they are not on record
 * @param outputTopics the topics of the outputs that the last start had
 * @param topicIds the ids that the application has given its topics, on a service without topic ids
 * @param consumed the ids of some inputs for which the application has committed offsets, by their names
 */
public record Deployment(
        RecordedState state,
        Optional<RecordedTopics> topics,
        Optional<Map<String, TableOutput>> outputs,
        Map<String, OutputTopic> outputTopics,
        Entry.Corrections corrections,
        Optional<Entry.Mend> mend,
        Optional<RepairMark> mark,
        Map<String, Uuid> topicIds,
        Map<String, String> consumed) {
    public static final Deployment EMPTY = of(List.of());

    public Deployment {
        outputs = outputs.map(ImmutableSortedMap::copyOf);
        outputTopics = ImmutableSortedMap.copyOf(outputTopics);
        topicIds = ImmutableSortedMap.copyOf(topicIds);
        consumed = ImmutableSortedMap.copyOf(consumed);
    }

    /** Puts a record together from its entries, which have distinct keys. */
    public static Deployment of(Collection<Entry> entries) {
        return new Deployment(
                new RecordedState(
                        all(entries, Entry.State.class)
                                .collect(Collectors.toMap(Entry.State::name, Entry.State::description)),
                        GraphPages.join(all(entries, Entry.GraphPage.class).toList()),
                        one(entries, Entry.Filling.class).map(Entry.Filling::fill),
                        one(entries, Entry.Gaps.class).map(Entry.Gaps::gaps).orElse(StateGaps.NONE),
                        one(entries, Entry.Edits.class).map(Entry.Edits::marks).orElse(EditMarks.NONE)),
                one(entries, Entry.Topics.class).map(Entry.Topics::topics),
                one(entries, Entry.Outputs.class).map(Entry.Outputs::all),
                one(entries, Entry.OutputTopics.class)
                        .map(Entry.OutputTopics::all)
                        .orElse(Map.of()),
                one(entries, Entry.Corrections.class).orElse(Entry.Corrections.NONE),
                one(entries, Entry.Mend.class),
                one(entries, Entry.Mark.class).map(Entry.Mark::mark),
                all(entries, Entry.TopicId.class).collect(Collectors.toMap(Entry.TopicId::topic, Entry.TopicId::id)),
                all(entries, Entry.Consumed.class)
                        .collect(Collectors.toMap(Entry.Consumed::topic, Entry.Consumed::id)));
    }

    private static <E extends Entry> Stream<E> all(Collection<Entry> entries, Class<E> kind) {
        return entries.stream().filter(kind::isInstance).map(kind::cast);
    }

    private static <E extends Entry> Optional<E> one(Collection<Entry> entries, Class<E> kind) {
        return all(entries, kind).findAny();
    }

    public Map<String, StateDescription> descriptions() {
        return state.descriptions();
    }

    public Optional<RecordedFill> fill() {
        return state.fill();
    }

    /** Returns why an output cannot be mended, as far as this record tells; empty if it can. */
    public Optional<String> obstacleToMending(String output) {
        OutputTopic topic = outputTopics().get(output);
        if (topic != null) {
            return topic.obstacle();
        }
        TableOutput table = outputs().orElse(Map.of()).get(output);
        return table == null
                ? Optional.of("user code chooses its topic, or no start has recorded its table")
                : table.obstacle().map(TableOutput.Obstacle::text);
    }

    /** Words the warning about an output that may differ from its table. */
    public String warningAbout(String output) {
        return TableOutput.warning(output, obstacleToMending(output));
    }

    /** Returns the names of the outputs of tables. Without their descriptions, any output of a store may be one. */
    public Set<String> outputNames() {
        return outputs()
                .map(Map::keySet)
                .orElseGet(() ->
                        RecordedTopics.derivedFrom(descriptions().values()).outputs());
    }

    public Deployment withState(RecordedState next) {
        return new Deployment(next, topics, outputs, outputTopics, corrections, mend, mark, topicIds, consumed);
    }

    public Deployment withTopics(RecordedTopics next) {
        return new Deployment(
                state, Optional.of(next), outputs, outputTopics, corrections, mend, mark, topicIds, consumed);
    }

    public Deployment withOutputs(Map<String, TableOutput> next) {
        return new Deployment(
                state, topics, Optional.of(next), outputTopics, corrections, mend, mark, topicIds, consumed);
    }

    public Deployment withOutputTopics(Map<String, OutputTopic> next) {
        return new Deployment(state, topics, outputs, next, corrections, mend, mark, topicIds, consumed);
    }

    public Deployment withCorrections(Entry.Corrections next) {
        return new Deployment(state, topics, outputs, outputTopics, next, mend, mark, topicIds, consumed);
    }

    public Deployment withMend(Entry.Mend next) {
        return new Deployment(
                state, topics, outputs, outputTopics, corrections, Optional.of(next), mark, topicIds, consumed);
    }

    public Deployment withFill(RecordedFill fill) {
        return withState(state.withFill(Optional.of(fill)));
    }

    public Deployment withoutFill() {
        return withState(state.withFill(Optional.empty()));
    }

    public Deployment withoutGaps() {
        return withState(state.withGaps(StateGaps.NONE));
    }

    public Set<String> outdatedOutputs() {
        return Maps.filterValues(outputs().orElse(Map.of()), TableOutput::isOutdated)
                .keySet();
    }

    /** Returns the outdated outputs that are written, and can be mended. */
    public Set<String> outputsToMend() {
        return ImmutableSortedSet.copyOf(Sets.filter(
                outdatedOutputs(),
                output -> outputTopics().containsKey(output)
                        && obstacleToMending(output).isEmpty()));
    }

    /** Returns the requests for the rows that outputs lack, by those outputs. */
    public Map<String, Entry.Mend> resends() {
        return outputTopics.values().stream()
                .flatMap(topic -> topic.resend().stream())
                .collect(Collectors.toMap(Entry.Mend::output, request -> request));
    }

    /** Ends a request for the rows that an output lacks, unless another has replaced it. The output is outdated if a row has failed. */
    public Deployment withoutResend(Entry.Mend request, boolean hasFailed) {
        String output = request.output();
        if (!request.equals(resends().get(output))) {
            return this;
        }
        return withOutputTopics(Maps.transformEntries(
                        outputTopics,
                        (name, topic) -> name.equals(output) ? topic.withResend(Optional.empty()) : topic))
                .withOutdatedOutputs(hasFailed ? Set.of(output) : Set.of());
    }

    /** Marks some outputs as possibly different from their tables. That ends a mend of one, whose rows so far may not count. */
    public Deployment withOutdatedOutputs(Set<String> names) {
        Deployment marked = withOutdated(names, true);
        return mend().filter(running -> names.contains(running.output())).isPresent() ? marked.withoutMend() : marked;
    }

    /** Begins a mend in place of any other. It covers a recreation of the topic so far, so a start must not end it for that. */
    public Deployment withNewMend(Entry.Mend request, String topicId) {
        return withOutdated(Set.of(request.output()), true)
                .withOutputTopics(Maps.transformEntries(
                        outputTopics(), (name, topic) -> name.equals(request.output()) ? topic.withId(topicId) : topic))
                .withMend(request);
    }

    /** Ends the mend of an output, which now equals its table. */
    public Deployment withMendedOutput(String output) {
        return withOutdated(Set.of(output), false).withoutMend();
    }

    private Deployment withOutdated(Set<String> names, boolean isOutdated) {
        return outputs()
                .map(all -> withOutputs(Maps.transformEntries(
                        all,
                        (name, output) -> names.contains(name) ? output.with(output.isWritten(), isOutdated) : output)))
                .orElse(this);
    }

    public Deployment withoutMend() {
        return new Deployment(
                state, topics, outputs, outputTopics, corrections, Optional.empty(), mark, topicIds, consumed);
    }

    public Deployment marked(RepairMark next, RecordedTopics all) {
        return new Deployment(
                state,
                Optional.of(all),
                outputs,
                outputTopics,
                corrections,
                mend,
                Optional.of(next),
                topicIds,
                consumed);
    }

    public Deployment unmarked() {
        return new Deployment(
                state, topics, outputs, outputTopics, corrections, mend, Optional.empty(), topicIds, consumed);
    }

    public Deployment withConsumed(Map<String, String> next) {
        return new Deployment(state, topics, outputs, outputTopics, corrections, mend, mark, topicIds, next);
    }

    /** Returns a copy in which each of some topics has an id if it exists, and none otherwise. */
    public Deployment withIdsFor(Set<String> names, Set<String> existing) {
        Map<String, Uuid> ids = new HashMap<>(topicIds);
        for (String topic : names) {
            if (existing.contains(topic)) {
                ids.computeIfAbsent(topic, _ -> SubstituteId.RECORDED.withLowerHalf(Nonces.next()));
            } else {
                ids.remove(topic);
            }
        }
        return new Deployment(state, topics, outputs, outputTopics, corrections, mend, mark, ids, consumed);
    }

    /** Returns the entries that turn this record into another. */
    public List<Entry> changesTo(Deployment next) {
        Map<String, Entry> before = entries();
        Map<String, Entry> after = next.entries();
        List<Entry> changes = new ArrayList<>();
        for (String key : Sets.union(before.keySet(), after.keySet())) {

            Entry entry = after.getOrDefault(key, new Entry.Removal(key));
            if (!entry.equals(before.get(key))) {
                changes.add(entry);
            }
        }
        return changes;
    }

    /** Returns the entries that store it, by their keys. Empty parts have none. */
    public Map<String, Entry> entries() {
        List<Entry> all = new ArrayList<>();
        descriptions().forEach((name, description) -> all.add(new Entry.State(name, description)));
        state.graph().map(GraphPages::split).ifPresent(all::addAll);
        state.fill().map(Entry.Filling::new).ifPresent(all::add);
        Optional.of(state.gaps())
                .filter(Predicate.not(StateGaps.NONE::equals))
                .map(Entry.Gaps::new)
                .ifPresent(all::add);
        Optional.of(state.edits())
                .filter(Predicate.not(EditMarks.NONE::equals))
                .map(Entry.Edits::new)
                .ifPresent(all::add);
        topics.map(Entry.Topics::new).ifPresent(all::add);
        outputs.map(Entry.Outputs::new).ifPresent(all::add);
        Optional.of(outputTopics)
                .filter(Predicate.not(Map::isEmpty))
                .map(Entry.OutputTopics::new)
                .ifPresent(all::add);
        Optional.of(corrections)
                .filter(Predicate.not(Entry.Corrections.NONE::equals))
                .ifPresent(all::add);
        mend.ifPresent(all::add);
        mark.map(Entry.Mark::new).ifPresent(all::add);
        topicIds.forEach((topic, id) -> all.add(new Entry.TopicId(topic, id)));
        consumed.forEach((topic, id) -> all.add(new Entry.Consumed(topic, id)));
        return Maps.uniqueIndex(all, Entry::key);
    }
}
