package io.streamwright.change.correct;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointException;
import io.streamwright.state.Stores;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.Collections;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Corrections delete the application's own rows, and keep those of another producer, whose value is 99. */
@Tag("slow")
final class SharedOutputsTest extends OutputsFixture {
    private static final View POSITIVE = (orders, others) -> to(positive(orders));

    /** Each has a result for a key that is positive in both tables, and none if the order is 0 and the other row is missing. */
    static Stream<Named<BiFunction<KTable<String, Long>, KTable<String, Long>, KTable<String, Long>>>> paths() {
        return Stream.of(
                Named.of("a filter", (orders, _) -> positive(orders)),
                Named.of("a join", (orders, others) -> orders.join(others, (order, _) -> order)),
                Named.of(
                        "the right of a left join",
                        (orders, others) -> positive(others.leftJoin(orders, (_, order) -> order))),
                Named.of(
                        "a filter on an outer join",
                        (orders, others) ->
                                positive(orders.outerJoin(others, (order, other) -> other == null ? null : order))),
                Named.of("a filter on a suppression", (orders, _) -> positive(suppressed(orders, 0))),
                Named.of(
                        "a suppressed join",
                        (orders, others) -> suppressed(orders.join(others, (order, _) -> order), 0)));
    }

    static Stream<Arguments> pathsAndOptimizations() {
        return paths().flatMap(path -> Stream.of("none", "all").map(optimization -> Arguments.of(path, optimization)));
    }

    @ParameterizedTest
    @MethodSource("pathsAndOptimizations")
    void restore_deletesOnlyOwnRows(
            BiFunction<KTable<String, Long>, KTable<String, Long>, KTable<String, Long>> path, String optimization) {
        settings.put("topology.optimization", optimization);
        View view = (orders, others) -> to(path.apply(orders, others));
        write("others", "a=5", "b=5", "gone=5");
        run(view, "a=1");
        Savepoint backup = save();
        write("others", "new=5");
        run(view, "b=1", "gone=1", "new=1", "c=0", "d=0");
        write("out", "c=99", "d=99", "unread=99");
        write("others", "gone=", "new=");
        write("orders", "b=", "gone=", "new=", "d=", "unread=0");

        restore(backup);
        correct(view);

        assertExactly("{a=1, c=99, d=99, unread=99}");
    }

    @ParameterizedTest
    @MethodSource("paths")
    void rebuild_deletesOnlyOwnRows(BiFunction<KTable<String, Long>, KTable<String, Long>, KTable<String, Long>> path) {
        write("others", "a=5", "b=5", "gone=5");
        run(
                (orders, others) -> to(path.apply(below(10, orders, "first"), others)),
                "a=1",
                "b=7",
                "gone=7",
                "c=0",
                "d=0");
        write("out", "c=99", "d=99");
        write("others", "gone=");
        write("orders", "d=");

        correct((orders, others) -> to(path.apply(below(5, orders, "second"), others)));

        assertExactly("{a=1, c=99, d=99}");
        assertThat(app.read("out")).noneMatch(record -> record.key().equals("a") && record.value() == null);
    }

    @Test
    void bothSidesOfAJoinAreRebuilt_deletesOnlyOwnRows() {
        Function<Integer, View> joined = limit -> (orders, others) ->
                to(below(limit, orders, "left" + limit).join(below(limit, others, "right" + limit), Long::sum));
        write("others", "a=1", "b=7", "d=7");
        run(joined.apply(10), "a=1", "b=7", "c=7");
        write("out", "c=99", "d=99");

        correct(joined.apply(5));

        assertExactly("{a=2, c=99, d=99}");
    }

    @Test
    void restoreGoesBackBeforeARenameBehindAJoin_deletesOnlyOwnRows() {
        Function<Integer, View> joined = limit ->
                (orders, others) -> to(below(limit, orders, "left" + limit).join(others, Long::sum));
        write("others", "a=1", "b=1");
        run(joined.apply(5), "a=1", "b=7", "c=7");
        Savepoint backup = save();
        run(joined.apply(10));
        write("out", "c=99");

        restore(backup);
        correct(joined.apply(5));

        assertThat(table()).hasToString("{a=2, c=99}");
    }

    @Test
    void otherSideLosesItsRowAndTheApplicationCrashes_ownRowIsStillDeleted() {
        Function<Integer, View> joined = limit ->
                (orders, others) -> to(below(limit, orders, "left" + limit).join(others, Long::sum));
        write("others", "a=1", "b=1");
        run(joined.apply(10), "a=1", "b=7");
        write("others", "a=2", "b=");
        interrupt(joined.apply(5), () -> Long.valueOf(3).equals(table().get("a")));

        correct(joined.apply(5));

        assertExactly("{a=3}");
    }

    @Test
    void otherSideGetsARowAfterTheRebuild_keyWithoutAFormerResultStays() {
        Function<Integer, View> joined = limit ->
                (orders, others) -> to(below(limit, orders, "left" + limit).join(others, Long::sum));
        run(joined.apply(10), "c=7");
        write("out", "c=99");
        write("others", "c=1");

        correct(joined.apply(5));

        assertExactly("{c=99}");
    }

    /** Beyond 16 such keys, the task no longer knows which they are. */
    @ParameterizedTest
    @ValueSource(ints = {1, 60})
    void otherSideGetsARowAndTheApplicationCrashes_keyWithoutAFormerResultStays(int keys) {
        Function<Integer, View> joined = limit ->
                (orders, others) -> to(below(limit, orders, "left" + limit).join(others, Long::sum));
        IntFunction<String[]> rows = value -> IntStream.range(0, keys)
                .mapToObj(key -> "c" + key + "=" + value)
                .toArray(String[]::new);
        write("orders", "a=1", "d=1");
        write("others", "a=1", "d=1");
        run(joined.apply(10), rows.apply(7));
        write("out", rows.apply(99));
        write("others", rows.apply(1));
        write("others", "a=2", "d=2");
        interrupt(joined.apply(5), () -> Collections.frequency(table().values(), 3L) == 2);
        assertThat(isCorrected()).isFalse();

        correct(joined.apply(5));

        assertThat(Collections.frequency(table().values(), 99L)).isEqualTo(keys);
        if (keys == 1) {
            assertExactly("{a=3, c0=99, d=3}");
        } else {
            assertAsksForMend();
        }
    }

    @Test
    void sparedKeyIsInASavepointAndGetsAResultLater_restoreDeletesThatRow() {
        Function<Integer, View> joined = limit ->
                (orders, others) -> to(below(limit, orders, "left" + limit).join(others, Long::sum));
        write("others", "a=1", "d=1");
        run(joined.apply(10), "a=1", "d=1", "c0=7");
        write("others", "c0=1", "a=2", "d=2");
        interrupt(joined.apply(5), () -> Collections.frequency(table().values(), 3L) == 2);
        assertThat(isCorrected()).isFalse();
        Savepoint backup = save();
        run(joined.apply(5), "c0=1");
        assertThat(table()).containsEntry("c0", 2L);
        write("orders", "c0=");

        restore(backup);
        correct(joined.apply(5));

        assertExactly("{a=3, d=3}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sparedKeyMeetsASecondRestore_rowOfAnotherProducerStays(boolean isInterrupted) {
        View joined = (orders, others) -> to(orders.join(others, Long::sum));
        write("others", "a=1", "d=1");
        run(joined, "a=1", "d=1");
        Savepoint backup = save();
        run(joined, "c0=7");
        write("out", "c0=99");
        write("orders", "c0=");
        restore(backup);
        write("others", "c0=1", "a=2", "d=2");
        interrupt(joined, () -> Collections.frequency(table().values(), 3L) == 2);
        assertThat(isCorrected()).isFalse();
        assertThat(table()).containsEntry("c0", 99L);

        if (isInterrupted) {
            assertThat(restoreWithAKillAtEachChange(backup)).isGreaterThan(4);
        } else {
            restore(backup);
        }
        correct(joined);

        assertExactly("{a=3, c0=99, d=3}");
    }

    @Test
    void rejectedUpdateWaitsInABuffer_rowThatWasEmittedBeforeItIsDeleted() {
        View view = (orders, _) -> to(positive(suppressed(orders, 1_000)));
        run(view, "a=0");
        Savepoint backup = save();
        run(view, "b=1");
        timestamp += 2_000;
        run(view, "a=0", "c=0", "d=0", "e=0");
        run(view, "b=0");
        assertThat(table()).hasToString("{b=1}");

        restore(backup);
        correct(view);

        assertExactly("{}");
    }

    @Test
    void joinWithAVersionedTable_deletesOnlyOwnRows() {
        Function<Integer, View> joined = limit -> (orders, others) -> to(orders.filter(
                        (_, order) -> order < limit,
                        Materialized.as(Stores.persistentVersionedKeyValueStore("left" + limit, Duration.ofDays(1))))
                .join(others, Long::sum));
        write("others", "a=1", "b=1");
        run(joined.apply(10), "a=1", "b=7", "c=7");
        write("out", "c=99");

        correct(joined.apply(5));

        assertExactly("{a=2, c=99}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreadRecordHasReplacedTheFormerRowOfASourceTable_restoreAsks(boolean isCompacted) {
        settings.put("topology.optimization", "all");
        run(POSITIVE, "a=1");
        Savepoint backup = save();
        run(POSITIVE, "b=1");
        write("orders", "b=0", "b=-1");
        for (int number = 0; isCompacted && number < 2; number++) {
            var orders = app.cluster().partition(new TopicPartition("orders", number));
            orders.clean(orders.endOffset(), false);
        }

        if (isCompacted) {
            assertThatThrownBy(() -> restore(backup))
                    .isInstanceOf(SavepointException.class)
                    .hasMessageContainingAll("nothing was changed", "[out]", "--accept other-producers");
        }
        restore(backup, isCompacted ? OVERWRITE.accepting("other-producers") : OVERWRITE);
        correct(POSITIVE);

        assertExactly("{a=1}");
    }

    @Test
    void formerRowsOfAJoinMayNotBeRead_inputGoesOn() {
        Function<Integer, View> joined = limit ->
                (orders, others) -> to(below(limit, orders, "left" + limit).join(others, Long::sum));
        write("others", "a=1", "b=1");
        run(joined.apply(10), "a=1");
        RestrictedLog log = new RestrictedLog().without("app-left10-changelog"::equals, AclOperation.READ);
        app.runAs(log);
        write("orders", "b=1");

        deploy(build(joined.apply(5)));
        app.runUntil("the new order is joined", () -> table().containsKey("b"));
        app.stop(false);
        log.acls = (_, _) -> true;
        correct(joined.apply(5));

        assertThat(table()).hasToString("{a=2, b=2}");
        assertAsksForMend();
    }

    @Test
    void rebuiltAggregateBehindAFilter_deletesOnlyOwnRows() {
        Function<String, View> repeated =
                store -> (orders, _) -> to(countsOf(orders, store).filter((_, count) -> count > 1));
        run(repeated.apply("first"), "o1=1", "o2=1", "o3=2", "o4=2", "o5=3", "o6=4");
        write("out", "p3=99", "p4=99");
        write("orders", "o3=", "o6=");

        correct(repeated.apply("second"));

        assertExactly("{p1=2, p3=99, p4=99}");
    }

    static Stream<Named<View>> rebuildsThatHideTheFormerRows() {
        return Stream.of(
                Named.of(
                        "a filter with a store",
                        (orders, _) -> to(countsOf(orders, "second")
                                .filter((_, count) -> count > 1, Materialized.as("repeated")))),
                Named.of(
                        "a join",
                        (orders, others) -> to(countsOf(orders, "second").join(others, Long::sum))));
    }

    @ParameterizedTest
    @MethodSource("rebuildsThatHideTheFormerRows")
    void rebuildReplacesAFilter_keepsTheRowOfAnotherProducerAndWarns(View rebuilt) {
        run((orders, _) -> to(countsOf(orders, "first").filter((_, count) -> count > 1)), "o1=1");
        write("out", "p1=99");

        run(rebuilt);

        assertThat(table()).hasToString("{p1=99}");
        assertAsksForMend();
    }

    private void correct(View view) {
        note(Warnings.of(CorrectionFeed.class, () -> run(view)));
    }

    private static KTable<String, Long> positive(KTable<String, Long> table) {
        return table.filter((_, value) -> value > 0);
    }

    private static KTable<String, Long> below(long limit, KTable<String, Long> table, String store) {
        return table.filter((_, value) -> value < limit, Materialized.as(store));
    }

    private static KTable<String, Long> suppressed(KTable<String, Long> table, long waitMs) {
        return table.suppress(
                Suppressed.<String>untilTimeLimit(Duration.ofMillis(waitMs), Suppressed.BufferConfig.unbounded())
                        .withName("waiting"));
    }

    private static KTable<String, Long> countsOf(KTable<String, Long> orders, String store) {
        return orders.groupBy((_, product) -> KeyValue.pair("p" + product, product), Grouped.as("groups"))
                .count(Materialized.as(store));
    }
}
