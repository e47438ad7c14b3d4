package io.streamwright.change.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.change.correct.OutputsFixture;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.Suppressed.BufferConfig;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.ValueTransformerWithKeySupplier;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A row that a tightened filter has once accepted leaves through the transformers behind it. No other row costs them a call. */
final class FilteredTransformersTest extends OutputsFixture {
    private static final String ADDED = "app-orders-streamwright-added-changelog";
    private static final Set<StoreBuilder<?>> STATE =
            Set.of(Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("state"), Serdes.String(), Serdes.Long()));

    private final List<String> calls = new ArrayList<>();

    /** Derives a table from the filtered orders and the other table. */
    interface Steps {
        KTable<String, Long> add(FilteredTransformersTest test, KTable<String, Long> rows, KTable<String, Long> others);
    }

    /** Each has the output after orders a and c have left. The other table has a=1, b=2 and c=3. */
    private static Stream<Arguments> stepsBehindAFilter() {
        return Stream.of(
                steps("a transformer with state", "{b=200}", (test, rows, _) -> test.kept(rows)),
                steps("one with only its own store", "{b=200}", (test, rows, _) -> test.computed(rows)),
                steps(
                        "one that makes rows of tombstones",
                        "{a=-1, b=200, c=-1}",
                        (test, rows, _) -> rows.transformValues(() -> test.new Recorder(-1L), Materialized.as("kept"))),
                steps(
                        "one before a total",
                        "{all=200}",
                        (test, rows, _) -> test.computed(rows)
                                .groupBy((_, value) -> KeyValue.pair("all", value), Grouped.as("groups"))
                                .reduce(Long::sum, (sum, old) -> sum - old, Materialized.as("total"))),
                steps(
                        "one behind a suppression",
                        "{b=200}",
                        (test, rows, _) -> test.kept(
                                rows.suppress(Suppressed.untilTimeLimit(Duration.ZERO, BufferConfig.unbounded())))),
                steps("one behind a join", "{b=202}", (test, rows, others) -> test.kept(rows.join(others, Long::sum))),
                steps(
                        "one behind a left join",
                        "{a=1, b=202, c=3}",
                        (test, rows, others) -> test.kept(others.leftJoin(rows, FilteredTransformersTest::sum))),
                steps(
                        "one behind a foreign-key join",
                        "{b=202}",
                        (test, rows, others) -> test.kept(rows.join(others, _ -> "b", Long::sum))),
                steps(
                        "one behind a left join by a null key",
                        "{b=200}",
                        (test, rows, others) -> test.kept(
                                rows.leftJoin(others, (Long _) -> (String) null, FilteredTransformersTest::sum))),
                steps(
                        "one behind a join with the rows as its right table",
                        "{b=202}",
                        (test, rows, others) -> test.kept(others.join(rows, (key, _) -> key, Long::sum))),
                steps(
                        "a left join that looks up through one",
                        "{a=1, b=202, c=3}",
                        (test, rows, others) -> test.computed(others)
                                .leftJoin(rows, FilteredTransformersTest::sum, Materialized.as("kept"))),
                steps(
                        "a foreign-key join that looks up through one",
                        "{a=1, b=202, c=3}",
                        (test, rows, others) -> test.computed(others)
                                .leftJoin(
                                        rows,
                                        (key, _) -> key,
                                        FilteredTransformersTest::sum,
                                        Materialized.as("kept"))));
    }

    private static Arguments steps(String name, String output, Steps steps) {
        return Arguments.argumentSet(name, steps, output);
    }

    private static Long sum(Long one, Long other) {
        return other == null ? one : one + other;
    }

    private View above(long minimum, Steps steps) {
        return (orders, others) -> to(steps.add(this, orders.filter((_, value) -> value > minimum), others));
    }

    @ParameterizedTest
    @MethodSource("stepsBehindAFilter")
    void filterIsTightened_itsFormerRowsLeave(Steps steps, String output) {
        write("others", "a=1", "b=2", "c=3");
        run(above(0, steps), "a=10", "b=200", "c=30");

        run(above(100, steps), "a=", "c=40");

        assertExactly(output);
    }

    @ParameterizedTest
    @MethodSource("stepsBehindAFilter")
    void rowsHaveLeftOrNeverPassed_theirUpdatesCostNoCall(Steps steps) {
        write("others", "a=1", "b=2", "c=3");
        run(above(0, steps), "a=10", "b=-1", "c=30");
        run(above(0, steps), "a=-1");
        run(above(100, steps), "c=40");
        int results = app.read("out").size();
        calls.clear();

        run(above(100, steps), "a=-2", "b=", "c=");

        assertThat(calls).isEmpty();
        assertThat(app.read("out")).hasSize(results);
    }

    @Test
    void otherSideOfAJoinIsUpdated_theJoinedRowLeaves() {
        Steps steps = (_, rows, others) -> kept(others.join(rows, Long::sum));
        write("others", "a=1", "b=2", "c=3");
        run(above(0, steps), "a=10", "b=200", "c=30");

        write("others", "a=", "c=4");
        run(above(100, steps));

        assertExactly("{b=202}");
    }

    @Test
    void leftRowOfAForeignKeyJoinIsUpdated_theJoinedRowLeaves() {
        Steps steps = (_, rows, others) -> kept(others.join(rows, (key, _) -> key, Long::sum));
        write("others", "a=1", "b=2", "c=3");
        run(above(0, steps), "a=10", "b=200", "c=30");

        write("others", "a=", "c=4");
        run(above(100, steps));

        assertExactly("{b=202}");
    }

    @Test
    void rowsAreFromBeforeTheStore_areLearntWithoutACall() {
        Steps steps = (_, rows, _) -> kept(rows);
        app.changeSetting("dsl.pure.functions", true);
        run(above(0, steps), "a=10", "b=200", "c=-1");
        assertThat(app.cluster().topics().names()).doesNotContain(ADDED);
        app.removeSetting("dsl.pure.functions");
        calls.clear();
        run(above(0, steps));

        run(above(100, steps), "a=", "c=");

        assertThat(calls).containsExactly("a=null");
        assertExactly("{b=200}");
    }

    @Test
    void rowLeavesInARunWithoutTheStore_getsNoSecondTombstone() {
        Steps steps = (_, rows, _) -> kept(rows);
        run(above(0, steps), "a=10");
        app.changeSetting("dsl.pure.functions", true);
        run(above(0, steps), "a=-1");
        app.removeSetting("dsl.pure.functions");

        run(above(0, steps), "a=");

        assertThat(calls).containsExactly("a=10", "a=null");
    }

    @Test
    void storeIsRebuiltAfterTheFilterWasLoosened_itsNewRowsLeaveToo() {
        LongFunction<Steps> version = number ->
                (_, rows, _) -> rows.transformValues(() -> new Recorder(-1L), Materialized.as("kept-" + number));
        run(above(100, version.apply(1)), "a=10", "b=200");
        run(above(0, version.apply(2)));

        run(above(100, version.apply(2)), "a=");

        assertThat(table()).hasToString("{a=-1, b=200}");
    }

    @Test
    void nothingHidesAnUpdateFromTheTransformer_nothingIsRemembered() {
        run(
                (orders, others) -> to(kept(orders.filter((_, value) -> value > 0, Materialized.as("positive"))
                        .join(others, Long::sum)
                        .mapValues(value -> value))),
                "a=10");

        assertThat(app.cluster().topics().names()).noneMatch(topic -> topic.contains("streamwright-added"));
    }

    private KTable<String, Long> kept(KTable<String, Long> rows) {
        return rows.transformValues(withState(), Materialized.as("kept"));
    }

    private KTable<String, Long> computed(KTable<String, Long> rows) {
        return rows.transformValues(withState());
    }

    private ValueTransformerWithKeySupplier<String, Long, Long> withState() {
        return new ValueTransformerWithKeySupplier<>() {
            @Override
            public ValueTransformerWithKey<String, Long, Long> get() {
                return new Recorder(null);
            }

            @Override
            public Set<StoreBuilder<?>> stores() {
                return STATE;
            }
        };
    }

    private final class Recorder implements ValueTransformerWithKey<String, Long, Long> {
        private final Long ofTombstone;

        Recorder(Long ofTombstone) {
            this.ofTombstone = ofTombstone;
        }

        @Override
        public void init(ProcessorContext context) {}

        @Override
        public Long transform(String key, Long value) {
            if (ofTombstone == null) { // the others have no state, and may be asked again
                calls.add(key + "=" + value);
            }
            return value == null ? ofTombstone : value;
        }

        @Override
        public void close() {}
    }
}
