package io.streamwright.control;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.loop.Nonces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The deployment record: the part of a {@code DeploymentImage} that describes the application's state. A start brings it up to date,
 * and a reset or restore replaces it.
 *
 * @param others the entries that describe no store, by their keys
 */
public record Deployment(RecordedState state, Map<String, Entry> others) {
    public static final Deployment EMPTY = new Deployment(RecordedState.EMPTY, Map.of());

    public Deployment {

        others = ImmutableSortedMap.copyOf(others);
    }

    public Map<String, StateDescription> descriptions() {
        return state.descriptions();
    }

    public Optional<RecordedFill> fill() {
        return state.fill();
    }

    /**
     * Returns the list of the application's topics.
     *
     * @throws IllegalArgumentException if it is damaged
     */
    public Optional<RecordedTopics> topics() {
        if (others.get(Keys.TOPICS) instanceof Entry.Damaged damaged) {
            throw new IllegalArgumentException(damaged.reason());
        }
        return all(Entry.Topics.class).findAny().map(Entry.Topics::topics);
    }

    /** Returns the outputs of tables; empty if an earlier release has run last. */
    public Optional<Map<String, TableOutput>> outputs() {
        return all(Entry.Outputs.class).findAny().map(Entry.Outputs::all);
    }

    /** Returns the topics of the outputs that the last start had; none if that was of an earlier release. */
    public Map<String, OutputTopic> outputTopics() {
        return all(Entry.OutputTopics.class)
                .findAny()
                .map(Entry.OutputTopics::all)
                .orElse(Map.of());
    }

    public Optional<Entry.Mend> mend() {
        return all(Entry.Mend.class).findAny();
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

    public Entry.Corrections corrections() {
        return all(Entry.Corrections.class).findAny().orElse(Entry.Corrections.NONE);
    }

    /** Returns the names of the outputs of tables. Without their descriptions, any output of a store may be one. */
    public Set<String> outputNames() {
        return outputs()
                .map(Map::keySet)
                .orElseGet(() ->
                        RecordedTopics.derivedFrom(descriptions().values()).outputs());
    }

    public Optional<RepairMark> mark() {
        return all(Entry.Mark.class).findAny().map(Entry.Mark::mark);
    }

    /** Returns the id of the {@code LedgerTopic} that release 43e9629b has seen, which is empty on brokers without ids. */
    public Optional<String> formerLedgerId() {
        return all(Entry.FormerLedger.class)
                .findAny()
                .flatMap(Entry.FormerLedger::topicId)
                .map(id -> id.equals(Uuid.ZERO_UUID.toString()) ? "" : id);
    }

    /** Returns the ids that the application has given its topics, on a service without topic ids. */
    public Map<String, Uuid> topicIds() {
        return all(Entry.TopicId.class)
                .collect(Collectors.toMap(
                        Entry.TopicId::topic, id -> SubstituteId.RECORDED.withLowerHalf(id.lowerHalf())));
    }

    private <E extends Entry> Stream<E> all(Class<E> kind) {
        return others.values().stream().filter(kind::isInstance).map(kind::cast);
    }

    public Deployment withState(RecordedState next) {
        return new Deployment(next, others);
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

    public Deployment withOutputs(Map<String, TableOutput> outputs) {
        return with(List.of(new Entry.Outputs(outputs)));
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

    public Deployment withOutputTopics(Map<String, OutputTopic> topics) {
        return with(List.of(topics.isEmpty() ? new Entry.Removal(Keys.OUTPUT_TOPICS) : new Entry.OutputTopics(topics)));
    }

    public Deployment withMend(Entry.Mend request) {
        return with(List.of(request));
    }

    public Deployment withoutMend() {
        return with(List.of(new Entry.Removal(Keys.MEND)));
    }

    public Deployment withCorrections(Entry.Corrections next) {
        return with(List.of(next.equals(Entry.Corrections.NONE) ? new Entry.Removal(next.key()) : next));
    }

    public Deployment withTopics(RecordedTopics topics) {
        return with(List.of(new Entry.Topics(topics)));
    }

    public Deployment marked(RepairMark mark, RecordedTopics topics) {
        return with(List.of(new Entry.Topics(topics), new Entry.Mark(mark)));
    }

    public Deployment unmarked() {
        return with(List.of(new Entry.Removal(Keys.MARK)));
    }

    /** Returns a copy in which each of some topics has an id if it exists, and none otherwise. */
    public Deployment withIdsFor(Set<String> topics, Set<String> existing) {
        Set<String> identified = topicIds().keySet();
        return with(topics.stream()
                .filter(topic -> existing.contains(topic) != identified.contains(topic))
                .<Entry>map(topic -> existing.contains(topic)
                        ? new Entry.TopicId(topic, Nonces.next())
                        : new Entry.Removal(Keys.ID_PREFIX + topic))
                .toList());
    }

    public Deployment with(List<Entry> changes) {
        Map<String, StateDescription> nextStores = state.toEntries();
        Map<String, Entry> nextOthers = new HashMap<>(others);
        for (Entry change : changes) {
            if (change instanceof Entry.Removal) {
                nextStores.remove(change.key());
                nextOthers.remove(change.key());
            } else if (change instanceof Entry.Store store) {
                nextStores.put(store.key(), store.description());
            } else {
                nextOthers.put(change.key(), change);
            }
        }
        return new Deployment(RecordedState.ofEntries(nextStores), nextOthers);
    }

    /** Returns the entries that turn this record into another. */
    public List<Entry> changesTo(Deployment next) {
        Map<String, Entry> before = entries();
        Map<String, Entry> after = next.entries();
        List<Entry> changes = new ArrayList<>();
        for (String key : Sets.union(before.keySet(), after.keySet())) {
            var absent = new Entry.Removal(key);
            Entry entry = after.getOrDefault(key, absent);
            if (!Objects.equals(entry.value(), before.getOrDefault(key, absent).value())) {
                changes.add(entry);
            }
        }
        return changes;
    }

    private Map<String, Entry> entries() {
        Map<String, Entry> all = new TreeMap<>(others);
        state.toEntries().forEach((name, store) -> all.put(name, new Entry.Store(name, store)));
        return all;
    }
}
