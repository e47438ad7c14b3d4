package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.state.Stores;
import java.time.Duration;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Problems with tables that users of other engines have reported. */
final class TableScenariosTest {
    private static final ValueJoiner<String, String, String> PLUS = (left, right) -> left + "+" + right;

    /** A left value is {@code foreign key:text}, with {@code -} for no foreign key. */
    private static String foreignKey(String value) {
        String foreignKey = value.substring(0, value.indexOf(':'));
        return foreignKey.equals("-") ? null : foreignKey;
    }

    /** KAFKA-3705, KAFKA-16407: a left row moved on, and its old result stayed for good. */
    @Test
    void foreignKeyJoin_followsEveryChangeOfTheKey() {
        Consumer<StreamsBuilder> topology = builder -> builder.<String, String>table("L")
                .join(builder.<String, String>table("R"), TableScenariosTest::foreignKey, PLUS)
                .toStream()
                .to("out");
        try (Scenario scenario = new Scenario(topology)) {
            assertThat(scenario.after("R(f1,one)@1", "R(f2,two)@2")).isEmpty();
            assertThat(scenario.after("L(a,f1:x)@3")).containsExactly("a=f1:x+one@3");
            assertThat(scenario.after("L(a,f2:x)@4")).containsExactly("a=f2:x+two@4");
            assertThat(scenario.after("L(a,f9:x)@5")).containsExactly("a=null@5");
            assertThat(scenario.after("L(a,f1:y)@6")).containsExactly("a=f1:y+one@6");
            assertThat(scenario.after("L(a,-:z)@7")).containsExactly("a=null@7");
            assertThat(scenario.after("L(a,f2:q)@8")).containsExactly("a=f2:q+two@8");
            assertThat(scenario.after("L(a,null)@9")).containsExactly("a=null@9");
            assertThat(scenario.after("L(a,null)@10")).isEmpty();
            assertThat(scenario.after("L(b,-:n)@11")).isEmpty();
            assertThat(scenario.after("L(b,f1:n)@12")).containsExactly("b=f1:n+one@12");
        }
    }

    private static List<List<String>> joined(BinaryOperator<KTable<String, String>> join) {
        Consumer<StreamsBuilder> topology = builder ->
                join.apply(builder.table("L"), builder.table("R")).toStream().to("out");
        try (Scenario scenario = new Scenario(topology)) {
            return List.of(
                    scenario.after("L(k,null)@1", "R(k,null)@2"),
                    scenario.after("L(k,l1)@3"),
                    scenario.after("R(k,r1)@4"),
                    scenario.after("R(k,null)@5"),
                    scenario.after("L(k,null)@6"),
                    scenario.after("L(k,null)@7"),
                    scenario.after("R(k,r2)@8"),
                    scenario.after("L(k,l2)@3"));
        }
    }

    /** KAFKA-6455: repeated deletions filled the result's topic with tombstones. */
    @Test
    void joinOfTables_hasOneDeletionForEachResult() {
        List<String> none = List.of();
        assertThat(joined((left, right) -> left.join(right, PLUS)))
                .containsExactly(
                        none, none, List.of("k=l1+r1@4"), List.of("k=null@5"), none, none, none, List.of("k=l2+r2@8"));
        assertThat(joined((left, right) -> left.leftJoin(right, PLUS)))
                .containsExactly(
                        none,
                        List.of("k=l1+null@3"),
                        List.of("k=l1+r1@4"),
                        List.of("k=l1+null@5"),
                        List.of("k=null@6"),
                        none,
                        none,
                        List.of("k=l2+r2@8"));
        assertThat(joined((left, right) -> left.outerJoin(right, PLUS)))
                .containsExactly(
                        none,
                        List.of("k=l1+null@3"),
                        List.of("k=l1+r1@4"),
                        List.of("k=l1+null@5"),
                        List.of("k=null@6"),
                        none,
                        List.of("k=null+r2@8"),
                        List.of("k=l2+r2@8"));
    }

    private static void regroup(StreamsBuilder builder) {
        builder.<String, String>table("T")
                .groupBy((key, value) -> KeyValue.pair(foreignKey(value), value.substring(value.indexOf(':') + 1)))
                .aggregate(() -> "", (key, value, sum) -> sum + "+" + value, (key, value, sum) -> sum + "-" + value)
                .toStream()
                .to("out");
    }

    /** KIP-904: totals flickered, as the old value went in one update and the new one came in another. */
    @Test
    void rowThatChangesWithinItsGroup_isSubtractedAndAddedInOneUpdate() {
        try (Scenario scenario = new Scenario(TableScenariosTest::regroup)) {
            assertThat(scenario.after("T(a,g:1)@1")).containsExactly("g=+1@1");
            assertThat(scenario.after("T(a,g:2)@2")).containsExactly("g=+1-1+2@2");
            assertThat(scenario.after("T(a,h:2)@3")).containsExactlyInAnyOrder("g=+1-1+2-2@3", "h=+2@3");
            assertThat(scenario.after("T(a,-:3)@4")).containsExactly("h=+2-2@4");
            assertThat(scenario.after("T(a,h:4)@5")).containsExactly("h=+2-2+4@5");
            assertThat(scenario.after("T(a,null)@6")).containsExactly("h=+2-2+4-4@6");
            assertThat(scenario.after("T(a,null)@7")).isEmpty();
        }
    }

    /** KAFKA-12508: updates that changed nothing were dropped, and results with them after a failure. */
    @Test
    void sameValueAgain_isAnUpdateLikeOthers() {
        Consumer<StreamsBuilder> topology = builder -> builder.<String, String>table("T", Materialized.as("s"))
                .toStream()
                .to("out");
        String[] updates = {"T(k,a1)@10", "T(k,a1)@10", "T(k,a1)@11", "T(k,a0)@5"};
        try (Scenario scenario = new Scenario(topology)) {
            assertThat(scenario.after(updates)).containsExactly("k=a1@10", "k=a1@10", "k=a1@11", "k=a0@5");
        }
        try (Scenario cached = new Scenario(topology, StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "100000")) {
            cached.driver().commitByHand();
            assertThat(cached.after(updates[0], updates[1])).isEmpty();
            cached.driver().abort();
            assertThat(cached.after(updates[2], updates[3])).isEmpty();
            cached.driver().commit();
            assertThat(cached.results()).containsExactly("k=a0@5");
        }
    }

    /** KAFKA-14834: an out-of-order row was taken for the newest one after a deletion. */
    @Test
    void versionedTables_bringNothingBackBehindADeletion() {
        Consumer<StreamsBuilder> topology = builder -> {
            KTable<String, String> left = builder.table(
                    "L", Materialized.as(Stores.persistentVersionedKeyValueStore("l", Duration.ofMinutes(1))));
            KTable<String, String> right = builder.table(
                    "R", Materialized.as(Stores.persistentVersionedKeyValueStore("r", Duration.ofMinutes(1))));
            left.join(right, PLUS).toStream().to("out");
        };
        try (Scenario scenario = new Scenario(topology)) {
            assertThat(scenario.after("L(k,l10)@10", "R(k,r20)@20")).containsExactly("k=l10+r20@20");
            assertThat(scenario.after("L(k,l5)@5")).isEmpty();
            assertThat(scenario.after("L(k,null)@30")).containsExactly("k=null@30");
            assertThat(scenario.after("L(k,l25)@25", "R(k,r26)@26")).isEmpty();
            assertThat(scenario.after("L(k,l40)@40")).containsExactly("k=l40+r26@40");
        }
    }

    /** KAFKA-3902: what no longer passes a filter was not deleted downstream. */
    @Test
    void filterOfATable_deletesWhatNoLongerPasses() {
        String[] updates = {"T(k,b)@1", "T(k,a)@2", "T(k,b)@3", "T(k,b)@4", "T(k,null)@5", "T(z,null)@6"};
        Consumer<StreamsBuilder> withStore = builder -> builder.<String, String>table("T", Materialized.as("s"))
                .filter((key, value) -> value.startsWith("a"))
                .toStream()
                .to("out");
        try (Scenario scenario = new Scenario(withStore)) {
            assertThat(scenario.after(updates)).containsExactly("k=a@2", "k=null@3");
        }
        Consumer<StreamsBuilder> withoutStore = builder -> builder.<String, String>table("T")
                .filter((key, value) -> value.startsWith("a"))
                .toStream()
                .to("out");
        try (Scenario scenario = new Scenario(withoutStore)) {
            assertThat(scenario.after(updates))
                    .containsExactly("k=null@1", "k=a@2", "k=null@3", "k=null@4", "k=null@5", "z=null@6");
        }
    }

    @Test
    void updateOlderThanTheHistoryOfAVersionedTable_isCountedAsDropped() {
        try (Scenario scenario = new Scenario(builder -> builder.table(
                        "T", Materialized.as(Stores.inMemoryVersionedKeyValueStore("rows", Duration.ofMillis(10))))
                .toStream()
                .to("out"))) {
            assertThat(scenario.after("T(a,1)@100", "T(a,2)@90", "T(a,3)@89", "T(a,null)@5"))
                    .containsExactly("a=1@100", "a=2@90");
            assertThat(scenario.dropped()).isEqualTo(2);
        }
    }
}
