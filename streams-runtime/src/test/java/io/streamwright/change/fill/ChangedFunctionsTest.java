package io.streamwright.change.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.correct.OutputsFixture;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.testing.TestRecord;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An aggregation of a table subtracts what it has added, whatever the functions before it give now. */
final class ChangedFunctionsTest extends OutputsFixture {
    private static final String ADDED = "app-orders-streamwright-added-changelog";

    private static View total(UnaryOperator<KTable<String, Long>> steps) {
        return (orders, _) -> to(sum(grouped(steps.apply(orders)), "total"));
    }

    private static KGroupedTable<String, Long> grouped(KTable<String, Long> rows) {
        return rows.groupBy((_, value) -> KeyValue.pair("all", value), Grouped.as("groups"));
    }

    private static KTable<String, Long> sum(KGroupedTable<String, Long> groups, String store) {
        return groups.reduce(Long::sum, (sum, old) -> sum - old, Materialized.as(store));
    }

    private static View converted(LongSupplier rate) {
        return total(orders -> orders.mapValues(amount -> rate.getAsLong() * amount));
    }

    @Test
    void rateChangesInADeployment_deletedRowsLeaveNothing() {
        run(converted(() -> 2), "a=10", "b=20");

        run(converted(() -> 3), "a=11");
        assertExactly("{all=73}");
        run(converted(() -> 3), "a=", "b=");

        assertExactly("{all=0}");
        assertThat(stored()).isEmpty();
    }

    @Test
    void functionLooksSomethingUp_eachRowCountsAsLastComputed() {
        var rate = new AtomicLong(2);
        deploy(build(converted(rate::get)));
        write("orders", "a=10", "b=20");
        app.runUntilQuiet(1_000);

        rate.set(3);
        write("orders", "a=");
        app.runUntilQuiet(1_000);

        assertExactly("{all=40}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void filterChanges_rowsLeaveAsTheyHaveCome(boolean isTightened) {
        run(total(orders -> orders.filter((_, value) -> value > (isTightened ? 0 : 100))), "a=10", "b=200", "c=30");

        run(total(orders -> orders.filter((_, value) -> value > (isTightened ? 100 : 0))), "a=", "c=40");

        assertExactly(isTightened ? "{all=200}" : "{all=240}");
    }

    @Test
    void filterBeforeALeftJoinIsTightened_deletionStillChangesTheResult() {
        write("others", "a=5", "b=-1");
        run(leftJoined(0), "a=10", "b=20");
        int results = app.read("out").size();
        write("others", "b=-2");
        run(leftJoined(0));
        assertThat(app.read("out")).as("a rejected row changes nothing").hasSize(results);

        write("others", "a=");
        run(leftJoined(100));

        assertExactly("{all=30}");
    }

    private static View leftJoined(long minimum) {
        return (orders, others) -> to(sum(
                grouped(orders.leftJoin(
                        others.filter((_, value) -> value > minimum),
                        (order, other) -> other == null ? order : order + other)),
                "total"));
    }

    @Test
    void rateChangesWhileAnotherInputJoinsTheTask_deletedRowsLeaveNothing() {
        app.createTopic("side", 1);
        write("orders", "a=10", "b=20");
        write("others", "a=1", "b=1", "c=1", "d=1");
        run(withStream(2, false));

        run(withStream(3, true));
        write("orders", "a=", "b=");
        run(withStream(3, true));

        assertThat(table()).hasToString("{all=0}");
    }

    private Topology withStream(long rate, boolean joins) {
        var builder = new StreamsBuilder();
        KTable<String, Long> orders = builder.table("orders", Materialized.as("orders"));
        to(sum(grouped(orders.mapValues(amount -> rate * amount)), "total"));
        KStream<String, Long> others = builder.stream("others");
        (joins ? others.leftJoin(orders, (Long other, Long _) -> other) : others).to("side");
        return builder.build(settings);
    }

    @Test
    void selectorChanges_rowLeavesItsFormerGroup() {
        run(counts("counts", "p"), "a=1", "b=1");

        run(counts("counts", "q"), "a=1");

        assertExactly("{p1=1, q1=1}");
    }

    @Test
    void joinerChanges_updateOfEitherSideRetractsTheFormerResult() {
        write("others", "a=1", "b=2");
        run((orders, others) -> to(sum(grouped(orders.join(others, Long::sum)), "total")), "a=10", "b=20");

        write("others", "a=");
        run((orders, others) -> to(sum(grouped(orders.join(others, Math::multiplyExact)), "total")), "b=30");

        assertExactly("{all=60}");
    }

    @Test
    void oneOfTwoAggregationsIsRebuilt_eachRetractsItsOwnValue() {
        app.createTopic("second", 1);
        run(twoSums(2, "second"), "a=10", "b=20");

        run(twoSums(3, "second-2"));
        run(twoSums(3, "second-2"), "a=");

        assertExactly("{all=40}");
        assertThat(app.read("second")).last().extracting(TestRecord::value).isEqualTo(60L);
        assertThat(stored()).as("one row, for each aggregation").hasSize(2);
    }

    private static View twoSums(long rate, String second) {
        return (orders, _) -> {
            KGroupedTable<String, Long> groups = grouped(orders.mapValues(amount -> rate * amount));
            to(sum(groups, "total"));
            sum(groups, second).toStream().to("second");
        };
    }

    @Test
    void rowsAreFromBeforeTheStore_theirContributionsAreLearnt() {
        app.changeSetting("dsl.pure.functions", true);
        run(converted(() -> 2), "a=10", "b=20");
        assertThat(app.cluster().topics().names()).doesNotContain(ADDED);
        app.removeSetting("dsl.pure.functions");
        run(converted(() -> 2));
        int results = app.read("out").size();

        run(converted(() -> 3), "a=");

        assertExactly("{all=40}");
        assertThat(results).isEqualTo(app.read("out").size() - 1);
    }

    @Test
    void rowsChangeWhileAnotherStoreHasTheirContributions_staleOnesAreNotUsed() {
        run(converted(() -> 2), "a=10", "b=20");
        run(total(orders -> orders.mapValues(amount -> 2 * amount, Materialized.as("converted"))), "a=11");

        run(converted(() -> 2), "a=");

        assertExactly("{all=40}");
    }

    @Test
    void rowsChangeInARunWithoutTheStore_staleContributionsAreNotUsed() {
        run(converted(() -> 2), "a=10", "b=20", "c=30");
        app.changeSetting("dsl.pure.functions", true);
        run(converted(() -> 2), "a=11", "b=");
        app.removeSetting("dsl.pure.functions");

        run(converted(() -> 2), "a=12", "b=21");

        assertExactly("{all=126}");
    }

    @Test
    void backupIsRestored_itsContributionsReturnWithIt() {
        run(converted(() -> 2), "a=10", "b=20");
        Savepoint backup = save();
        run(converted(() -> 2), "a=11");
        restore(backup);

        run(converted(() -> 3), "b=");

        assertExactly("{all=33}");
    }

    @Test
    void groupedValuesGetAnotherType_areComputedAgain() {
        run(total(orders -> orders), "a=10", "b=20");
        View asDoubles = (orders, _) -> to(orders.groupBy(
                        (_, value) -> KeyValue.pair("all", value.doubleValue()),
                        Grouped.with("groups", Serdes.String(), Serdes.Double()))
                .aggregate(
                        () -> 0L,
                        (_, value, sum) -> sum + value.longValue(),
                        (_, value, sum) -> sum - value.longValue(),
                        Materialized.as("total")));

        run(asDoubles, "a=");

        assertExactly("{all=20}");
    }

    private Map<String, Boolean> stored() {
        Map<String, Boolean> keys = new HashMap<>();
        app.committedRecords(ADDED)
                .forEach(record -> keys.compute(
                        HexFormat.of().formatHex(record.key()), (_, _) -> record.value() == null ? null : true));
        return keys;
    }
}
