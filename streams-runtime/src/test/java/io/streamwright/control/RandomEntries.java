package io.streamwright.control;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Maps;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Draws entries of every kind. It has few names, so that keys repeat. */
public final class RandomEntries {
    private final Random random;

    public RandomEntries(Random random) {
        this.random = random;
    }

    /** Returns fixed seeds, or the one in {@code -Dsim.seed}. */
    public static LongStream seeds() {
        Long chosen = Long.getLong("sim.seed");
        return chosen == null ? LongStream.range(0, 20) : LongStream.of(chosen);
    }

    public Entry next() {
        return switch (random.nextInt(24)) {
            case 0 -> new Entry.State(name(), store());
            case 1 -> new Entry.Filling(fill());
            case 2 -> new Entry.Topics(topics());
            case 3 -> new Entry.Mark(new RepairMark(oneOf(List.of(RepairMark.Command.values())), number()));
            case 4 -> new Entry.Inherited(maybe(this::topicId), flag());
            case 5 ->
                flag()
                        ? new Entry.TopicId(name(), new Uuid(number(), number()))
                        : new Entry.Consumed(name(), topicId());
            case 6 -> new Entry.Gaps(new StateGaps(names(), names()));
            case 7 -> new Entry.Pause(oneOf(List.of(Requests.Stage.values())), number());
            case 8 -> new Entry.Drain(random.nextLong(), offsets(), names(), maybe(this::cut));
            case 9 -> new Entry.Resume();
            case 10 -> new Entry.Live();
            case 11 -> new Entry.Retirement(name(), names());
            case 12 ->
                new Entry.Removal(oneOf(List.of(
                        Keys.STATE_PREFIX + name(), Keys.FILL, Keys.TOPICS, Keys.MARK, Keys.ID_PREFIX + name())));
            case 13 -> new Entry.Edits(EditMarks.of(byName(() -> byName(this::number)), flag()));
            case 18 -> new Entry.GraphPage(count(), count(), random.nextLong(), graph());
            case 14 ->
                new Entry.Outputs(byName(() -> new TableOutput(
                        names(),
                        names(),
                        some(this::name),
                        name(),
                        name(),
                        maybe(() -> oneOf(List.of(TableOutput.Obstacle.values()))),
                        flag(),
                        flag())));
            case 15 -> new Entry.Corrections(number(), some(this::correction), name(), names());
            case 16 ->
                new Entry.OutputTopics(byName(() -> new OutputTopic(
                        topicId(),
                        flag(),
                        maybe(() -> name() + " " + name()),
                        maybe(() -> new Entry.Mend(number(), count(), Entry.Mend.Stage.SEND, name(), number())))));
            case 17 -> new Entry.Mend(number(), count(), oneOf(List.of(Entry.Mend.Stage.values())), name(), number());
            default -> new Entry.Noted(Keys.HISTORY_PREFIX + random.nextLong(), event());
        };
    }

    private Correction correction() {
        return new Correction(
                oneOf(List.of(Correction.Kind.values())),
                name(),
                new KeyLayout(name(), count(), count(), names()),
                names(),
                name(),
                Maps.toMap(some(this::count), any -> new Correction.Range(number(), number())),
                count());
    }

    private Event event() {
        return switch (random.nextInt(13)) {
            case 0 -> new Event.Begin(topicId());
            case 1 -> new Event.Savepoint(number(), maybe(this::outputs));
            case 2 ->
                new Rewind(
                        number(),
                        Maps.toMap(offsets().keySet(), any -> new Rewind.Range(topicId(), number(), number())),
                        flag());
            case 3 -> new GrownInput(name(), topicId(), count(), flag(), some(this::number));
            case 4 -> new Event.Intermediate(name());
            case 5 -> new Event.Topics(topics());
            case 6 -> new Event.Ledger(topicId());
            case 7 -> new Event.Replays();
            case 8 -> new Event.Gap();
            case 9 -> new Event.Former(number(), number(), event());
            case 10 -> new Event.Imported(number());
            case 11 -> new Event.Resetting(some(this::topicId));
            default -> new Event.Unreadable(name(), Optional.empty());
        };
    }

    private OperatorGraph graph() {
        return new OperatorGraph(
                some(() -> new OperatorGraph.Node(
                        text(),
                        oneOf(List.of(OperatorGraph.Kind.values())),
                        name(),
                        some(this::text),
                        names(),
                        some(() -> new TopicRef(name(), flag())),
                        name())),
                some(() -> new OperatorGraph.Table(
                        text(), oneOf(List.of(TableOperator.Kind.values())), some(this::text), maybe(this::name))),
                names());
    }

    private RecordedFill fill() {
        return new RecordedFill(
                new Fill(number(), names(), names(), names(), offsets()),
                name(),
                byName(this::count),
                offsets(),
                names(),
                names());
    }

    private StateDescription store() {
        var serdes = new RecordedSerdes(
                Map.of("key.type", name()),
                Map.of("key.type", name()),
                name(),
                Map.of("key.window.bytes", count()),
                flag(),
                maybe(this::names));
        return new StateDescription(
                "window store (size " + number() + " ms)",
                name(),
                topicId(),
                topicId(),
                byName(this::count),
                names(),
                names(),
                serdes,
                maybe(this::partitioning),
                byName(this::flag),
                flag(),
                new Notes(
                        maybe(() -> byName(() -> oneOf(List.of(InputUse.values())))),
                        byName(() -> new Uuid(number(), number())),
                        byName(this::number),
                        maybe(this::number),
                        Set.copyOf(some(() -> oneOf(List.of(PresentValue.values())))),
                        maybe(this::number),
                        names(),
                        maybe(() -> byName(this::number)),
                        maybe(() -> new RecordedOperator(
                                maybe(this::name),
                                maybe(() -> new Derivation(name(), names(), maybe(() -> some(this::name)))),
                                flag()))),
                flag());
    }

    private Partitioning partitioning() {
        return new Partitioning(
                oneOf(List.of(RowKind.values())),
                oneOf(List.of(Partitioning.Owner.values())),
                ImmutableSetMultimap.of(name(), name(), name(), name()),
                names(),
                count(),
                Map.of(name(), count()),
                name(),
                names(),
                number(),
                true);
    }

    private RecordedTopics topics() {
        return new RecordedTopics(
                byName(() -> byName(this::text)),
                names(),
                names(),
                names(),
                names(),
                byName(this::text),
                flag(),
                flag());
    }

    private Cut cut() {
        return new Cut(
                name(), flag(), flag() ? ImmutableTable.of() : ImmutableTable.of(count(), text(), random.nextLong()));
    }

    private OutputEnds outputs() {
        return new OutputEnds(byName(() -> new OutputEnds.Topic(topicId(), some(this::number))));
    }

    private Map<TopicPartition, Long> offsets() {
        return Maps.toMap(some(() -> new TopicPartition(name(), count())), any -> number());
    }

    private <V> Map<String, V> byName(Supplier<V> value) {
        return Maps.toMap(names(), any -> value.get());
    }

    private Set<String> names() {
        return new TreeSet<>(some(this::name));
    }

    private String name() {
        return oneOf(List.of("a", "orders.v2", "app-x_1", "drain", "running"));
    }

    /** Returns a text with the separators of all formats. */
    public String text() {
        return String.join(
                "", some(() -> oneOf(List.of(" ", "\n", ",", ":", "=", "&", "%", "+", "é", "7", "\"", "\\", "}"))));
    }

    private String topicId() {
        return flag() ? "" : new Uuid(random.nextLong(), random.nextLong()).toString();
    }

    private long number() {
        return random.nextLong(1L << 45);
    }

    private int count() {
        return random.nextInt(4);
    }

    private boolean flag() {
        return random.nextBoolean();
    }

    private <T> List<T> some(Supplier<T> item) {
        return Stream.generate(item).limit(count()).toList();
    }

    private <T> Optional<T> maybe(Supplier<T> item) {
        return flag() ? Optional.of(item.get()) : Optional.empty();
    }

    private <T> T oneOf(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }
}
