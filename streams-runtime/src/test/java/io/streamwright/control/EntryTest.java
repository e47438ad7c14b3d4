package io.streamwright.control;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the codec. */
final class EntryTest {
    @ParameterizedTest(name = "seed={0}")
    @MethodSource("io.streamwright.control.RandomEntries#seeds")
    void everyKindOfEntry_survivesTheCodec(long seed) {
        var random = new RandomEntries(new Random(seed));
        List<Entry> entries = Stream.generate(random::next).limit(1_000).toList();

        assertThat(entries)
                .allSatisfy(entry ->
                        assertThat(Entry.decode(entry.key(), entry.value())).isEqualTo(entry));
        assertHasEveryKind(entries);
    }

    /** Reading is strict, so this fails if a stored name changes. Never write the file again: add one for the next format. */
    @Test
    void entriesOfFormat1_areRead() throws IOException {
        List<Entry> entries =
                Resources.readLines(Resources.getResource("io/streamwright/released/record-format-1.txt"), UTF_8)
                        .stream()
                        .map(line -> line.split("\t", 2))
                        .map(parts -> Entry.decode(parts[0], parts[1]))
                        .toList();

        assertThat(entries)
                .noneMatch(entry -> entry instanceof Entry.Damaged
                        || (entry instanceof Entry.Noted(var _, Event.Unreadable event)
                                && event.damage().isPresent()));
        assertHasEveryKind(entries);
    }

    /** Savepoints hold the state as one value. Its parts have the names of the entries above. */
    @Test
    void stateOfFormat1_keepsTheNamesOfItsParts() {
        assertThat(RecordedState.class.getRecordComponents())
                .extracting(RecordComponent::getName)
                .containsExactly("descriptions", "graph", "fill", "gaps", "edits");
    }

    private static void assertHasEveryKind(List<Entry> entries) {
        Set<Class<?>> kinds = new HashSet<>(Set.of(Entry.Damaged.class, Entry.Removal.class)); // not encoded
        for (Entry entry : entries) {
            kinds.add(entry.getClass());
            if (entry instanceof Entry.Noted noted) {
                kinds.add(noted.event().getClass());
            }
        }
        assertThat(kinds).contains(Entry.class.getPermittedSubclasses()).contains(Event.class.getPermittedSubclasses());
    }

    @Test
    void entry_isJsonWithoutItsEmptyFields() {
        assertThat(new Entry.Drain(7, Map.of(new TopicPartition("in", 1), 3L), Set.of(), Optional.empty()).value())
                .isEqualTo("{\"version\":1,\"value\":{\"Drain\":{\"id\":7,\"endOffsets\":{\"in-1\":3}}}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"version\":2,\"value\":{\"Live\":{}}} | it has format 2",
                "{\"version\":1,\"value\":{\"Live\":{\"later\":1}}} | the name later is unknown",
                "{\"version\":1,\"value\":{\"Resume\":{}}} | belongs to another key",
                "{\"version\":1,\"value\":{\"Live\":{}} | expected }"
            })
    void valueIsLaterOrDamaged_isNotMisread(String value, String reason) {
        assertThat(Entry.decode(Keys.ROLE, value))
                .isInstanceOfSatisfying(
                        Entry.Damaged.class,
                        damaged -> assertThat(damaged.reason()).contains(reason));
    }

    @Test
    void largeGraph_hasSmallPages_thatCountOnlyTogether() {
        Map<String, Entry> pages = new HashMap<>(chain("a").entries());
        assertThat(pages.values())
                .hasSizeGreaterThan(10)
                .allMatch(page -> page.value().length() < 33_000);
        assertThat(Deployment.of(pages.values())).isEqualTo(chain("a"));

        pages.put(Keys.GRAPH_PREFIX + 1, chain("b").entries().get(Keys.GRAPH_PREFIX + 1));

        assertThat(Deployment.of(pages.values()).state().graph()).isEmpty();
    }

    private static Deployment chain(String prefix) {
        List<OperatorGraph.Node> nodes = IntStream.range(0, 2_000)
                .mapToObj(number -> new OperatorGraph.Node(
                        prefix + number,
                        OperatorGraph.Kind.PROCESSOR,
                        "peek",
                        List.of(prefix + (number - 1)),
                        Set.of(),
                        List.of(),
                        ""))
                .toList();
        return Deployment.EMPTY.withState(
                RecordedState.EMPTY.withGraph(Optional.of(new OperatorGraph(nodes, List.of(), Set.of()))));
    }
}
