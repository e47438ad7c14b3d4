package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.Suppressed.BufferConfig;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.kstream.Windowed;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Problems with windows, aggregates and stream joins that users of other engines have reported. */
final class StreamScenariosTest {
    private static final ValueJoiner<String, String, String> PLUS = (left, right) -> left + "+" + right;

    private static void write(KTable<Windowed<String>, ?> results) {
        results.toStream((key, value) -> key.key() + "[" + key.window().start() + ","
                        + key.window().end() + ")")
                .mapValues(value -> value == null ? null : String.valueOf(value))
                .to("out");
    }

    private static Consumer<StreamsBuilder> joins(JoinWindows windows) {
        return builder -> builder.<String, String>stream("L")
                .leftJoin(builder.<String, String>stream("R"), PLUS, windows)
                .to("out");
    }

    /** KAFKA-19536: an out-of-order record was taken for unmatched before its grace had run out, and matched later. */
    @Test
    void leftJoin_waitsForTheGracePeriod() {
        JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMillis(100), Duration.ofMillis(50));
        try (Scenario scenario = new Scenario(joins(windows))) {
            assertThat(scenario.after("L(x,x1)@1000", "L(k,late)@880")).isEmpty();
            assertThat(scenario.after("R(k,r)@900")).containsExactly("k=late+r@900");
            assertThat(scenario.after("L(x,x2)@2000")).containsExactly("x=x1+null@1000");
        }
    }

    /** KAFKA-10847: records were unmatched at once, and matched later. */
    @Test
    void leftJoin_isDecidedOnTheMillisecond() {
        try (Scenario scenario = new Scenario(joins(JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMillis(100))))) {
            assertThat(scenario.after("L(k,l1)@0", "L(k2,m)@5")).isEmpty();
            assertThat(scenario.after("R(k,r1)@100")).containsExactly("k=l1+r1@100");
            assertThat(scenario.after("R(k,r2)@101", "R(zz,a)@105")).isEmpty();
            assertThat(scenario.after("R(zz,a)@106")).containsExactly("k2=m+null@5");
        }
    }

    /** KIP-962: joins lost records without a word, and a null key broke the repartition step. */
    @Test
    void recordWithoutAKey_isUnmatchedInAnOuterJoinAndDroppedInAnInnerOne() {
        Consumer<StreamsBuilder> withTable = builder -> {
            KTable<String, String> table = builder.table("T");
            KStream<String, String> stream = builder.stream("S");
            stream.join(table, (value, row) -> "inner:" + value + "+" + row).to("out");
            stream.leftJoin(table, (value, row) -> "left:" + value + "+" + row).to("out");
        };
        try (Scenario scenario = new Scenario(withTable)) {
            assertThat(scenario.after("T(k,t)@1", "S(null,n)@2")).containsExactly("null=left:n+null@2");
            assertThat(scenario.after("S(k,null)@3")).isEmpty();
            assertThat(scenario.after("S(k,v)@4")).containsExactly("k=inner:v+t@4", "k=left:v+t@4");
        }
        Consumer<StreamsBuilder> withStream = builder -> builder.<String, String>stream("L")
                .outerJoin(
                        builder.<String, String>stream("R"),
                        PLUS,
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMillis(10)))
                .to("out");
        try (Scenario scenario = new Scenario(withStream)) {
            assertThat(scenario.after("L(null,l)@1")).containsExactly("null=l+null@1");
            assertThat(scenario.after("R(null,r)@2")).containsExactly("null=null+r@2");
            assertThat(scenario.after("L(k,null)@3", "R(k,null)@3")).isEmpty();
        }
        Consumer<StreamsBuilder> withRepartition = builder -> builder.<String, String>stream("S")
                .selectKey((key, value) -> (String) null)
                .leftJoin(builder.<String, String>table("T"), PLUS)
                .to("out");
        try (Scenario scenario = new Scenario(withRepartition)) {
            assertThat(scenario.after("S(k,n)@1")).containsExactly("null=n+null@1");
        }
    }

    /** KAFKA-7492: people guessed what a null from an aggregator means. */
    @Test
    void aggregatorThatReturnsNull_deletesAndTheNextOneStartsOver() {
        String[] records = {"S(k,a)@1", "S(k,null)@2", "S(k,b)@0", "S(k,del)@3", "S(k,c)@4", "S(null,x)@5"};
        Consumer<StreamsBuilder> aggregate = builder -> builder.<String, String>stream("S")
                .groupByKey()
                .aggregate(() -> "I", (key, value, sum) -> value.equals("del") ? null : sum + value)
                .toStream()
                .to("out");
        try (Scenario scenario = new Scenario(aggregate)) {
            assertThat(scenario.after(records)).containsExactly("k=Ia@1", "k=Iab@1", "k=null@3", "k=Ic@4");
        }
        Consumer<StreamsBuilder> count = builder -> builder.<String, String>stream("S")
                .groupByKey()
                .count()
                .toStream()
                .mapValues(String::valueOf)
                .to("out");
        try (Scenario scenario = new Scenario(count)) {
            assertThat(scenario.after(records)).containsExactly("k=1@1", "k=2@1", "k=3@3", "k=4@4");
        }
    }

    private static Consumer<StreamsBuilder> counts(TimeWindows windows) {
        return builder -> write(builder.<String, String>stream("S")
                .groupByKey()
                .windowedBy(windows)
                .count());
    }

    /** KAFKA-3784, KAFKA-7222: off by one at the start, the end and the grace of a window. */
    @Test
    void windows_takeTheirLastMillisecondAndNotTheNext() {
        Duration size = Duration.ofMillis(10);
        try (Scenario hopping =
                new Scenario(counts(TimeWindows.ofSizeWithNoGrace(size).advanceBy(Duration.ofMillis(4))))) {
            assertThat(hopping.after("S(k,v)@8")).containsExactly("k[0,10)=1@8", "k[4,14)=1@8", "k[8,18)=1@8");
            assertThat(hopping.after("S(k,v)@0")).containsExactly("k[0,10)=2@8");
            assertThat(hopping.after("S(k,v)@10")).containsExactly("k[4,14)=2@10", "k[8,18)=2@10");
            assertThat(hopping.after("S(k,v)@9")).containsExactly("k[4,14)=3@10", "k[8,18)=3@10");
            assertThat(hopping.after("S(k,v)@12")).containsExactly("k[4,14)=4@12", "k[8,18)=4@12", "k[12,22)=1@12");
            assertThat(hopping.after("S(k,v)@14")).containsExactly("k[8,18)=5@14", "k[12,22)=2@14");
        }
        try (Scenario tumbling = new Scenario(counts(TimeWindows.ofSizeAndGrace(size, Duration.ofMillis(5))))) {
            assertThat(tumbling.after("S(k,v)@3", "S(z,v)@14")).containsExactly("k[0,10)=1@3", "z[10,20)=1@14");
            assertThat(tumbling.after("S(k,v)@4")).containsExactly("k[0,10)=2@4");
            assertThat(tumbling.after("S(z,v)@15")).containsExactly("z[10,20)=2@15");
            assertThat(tumbling.after("S(k,v)@5")).isEmpty();
            assertThat(tumbling.after("S(k,v)@10")).containsExactly("k[10,20)=1@10");
        }
    }

    /** KAFKA-8289: a merged session was seen beside those that it was made of. */
    @Test
    void mergedSession_comesBehindTheDeletionsOfItsParts() {
        Consumer<StreamsBuilder> topology = builder -> write(builder.<String, String>stream("S")
                .groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(Duration.ofMillis(5), Duration.ofMillis(100)))
                .reduce((sum, value) -> sum + value));
        try (Scenario scenario = new Scenario(topology)) {
            assertThat(scenario.after("S(k,A)@0", "S(k,C)@8")).containsExactly("k[0,0)=A@0", "k[8,8)=C@8");
            assertThat(scenario.after("S(k,B)@4")).containsExactly("k[0,0)=null@0", "k[8,8)=null@8", "k[0,8)=ACB@8");
        }
    }

    /** People waited for the wall clock, and suppress emitted nothing. */
    @Test
    void suppressedResults_comeWhenStreamTimeClosesTheirWindow() {
        TimeWindows windows = TimeWindows.ofSizeAndGrace(Duration.ofMillis(10), Duration.ofMillis(5));
        Consumer<StreamsBuilder> topology = builder -> write(builder.<String, String>stream("S")
                .groupByKey()
                .windowedBy(windows)
                .count()
                .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded())));
        try (Scenario scenario = new Scenario(topology)) {
            assertThat(scenario.after("S(b,v)@2", "S(a,v)@1", "S(a,v)@9", "S(a,v)@14"))
                    .isEmpty();
            assertThat(scenario.afterWaiting(Duration.ofSeconds(100))).isEmpty();
            assertThat(scenario.after("S(a,v)@3")).isEmpty();
            assertThat(scenario.after("S(z,v)@15")).containsExactly("a[0,10)=3@9", "b[0,10)=1@2");
            assertThat(scenario.after("S(a,v)@4")).isEmpty();
            assertThat(scenario.after("S(z,v)@40")).containsExactly("a[10,20)=1@14", "z[10,20)=1@15");
        }
    }

    /** Windows that closed while time jumped were never emitted. */
    @ParameterizedTest
    @EnumSource(Materialized.StoreType.class)
    void finalResults_areNotLostWhenTimeJumps(Materialized.StoreType type) {
        TimeWindows windows = TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(60));
        Consumer<StreamsBuilder> emitting = builder -> write(builder.<String, String>stream("S")
                .groupByKey()
                .windowedBy(windows)
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(Materialized.as(type)));
        Consumer<StreamsBuilder> suppressing = builder -> write(builder.<String, String>stream("S")
                .groupByKey()
                .windowedBy(windows)
                .count(Materialized.as(type))
                .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded())));
        for (Consumer<StreamsBuilder> topology : List.of(emitting, suppressing)) {
            try (Scenario scenario = new Scenario(topology)) {
                assertThat(scenario.after("S(a,v)@1")).isEmpty();
                scenario.afterWaiting(Duration.ofSeconds(2));
                assertThat(scenario.after("S(z,v)@60001")).containsExactly("a[0,60000)=1@1");
                scenario.afterWaiting(Duration.ofSeconds(2));
                assertThat(scenario.after("S(z,v)@120500")).containsExactly("z[60000,120000)=1@60001");
                scenario.afterWaiting(Duration.ofSeconds(2));
                assertThat(scenario.after("S(z,v)@400000")).containsExactly("z[120000,180000)=1@120500");
                scenario.afterWaiting(Duration.ofSeconds(2));
                assertThat(scenario.after("S(z,v)@500000")).containsExactly("z[360000,420000)=1@400000");
            }
        }
    }

    /** KIP-328: the heap filled up, or the application died without saying which operator and limit. */
    @Test
    void fullBuffer_namesOperatorAndLimit_orEmitsTheNewestUpdate() {
        Consumer<StreamsBuilder> strict = builder -> write(builder.<String, String>stream("S")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .count()
                .suppress(
                        Suppressed.untilWindowCloses(BufferConfig.maxRecords(2).shutDownWhenFull())));
        try (Scenario scenario = new Scenario(strict)) {
            assertThat(scenario.after("S(a,v)@1", "S(b,v)@1")).isEmpty();
            assertThatThrownBy(() -> scenario.after("S(c,v)@1"))
                    .isInstanceOf(StreamsException.class)
                    .hasMessageContaining("suppress")
                    .hasMessageContaining("records 3/2");
            assertThat(scenario.results()).isEmpty();
        }
        Consumer<StreamsBuilder> early = builder -> builder.<String, String>table("T")
                .suppress(Suppressed.untilTimeLimit(Duration.ofMillis(10), BufferConfig.maxRecords(1)))
                .toStream()
                .to("out");
        try (Scenario scenario = new Scenario(early)) {
            assertThat(scenario.after("T(a,1)@0", "T(a,2)@1")).isEmpty();
            assertThat(scenario.after("T(b,1)@2")).containsExactly("a=2@1");
            assertThat(scenario.after("T(b,null)@3")).isEmpty();
            assertThat(scenario.after("T(c,null)@4")).containsExactly("b=null@3");
            assertThat(scenario.after("T(d,x)@20")).containsExactly("c=null@4");
        }
    }

    /** KAFKA-9259: "Windowed cannot be cast to String". */
    @Test
    void suppressedWindowsWithDefaultSerdes_needNoOthers() {
        Consumer<StreamsBuilder> topology = builder -> write(builder.<String, String>stream("S")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .count()
                .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded())));
        try (Scenario scenario = new Scenario(topology)) {
            assertThat(scenario.after("S(b,v)@2", "S(z,v)@40")).containsExactly("b[0,10)=1@2");
        }
    }

    /** KAFKA-6761: a merged repartition step moved above a change of the values' type. */
    @Test
    void mergedRepartitionSteps_keepTheirTypes() {
        Consumer<StreamsBuilder> topology = builder -> {
            KStream<String, String> words =
                    builder.<String, String>stream("S").selectKey((key, value) -> value.substring(0, 1));
            words.mapValues(String::length)
                    .groupByKey(Grouped.with(Serdes.String(), Serdes.Integer()))
                    .reduce(Integer::sum)
                    .toStream()
                    .mapValues(sum -> "sum " + sum)
                    .to("out");
            words.groupByKey()
                    .count()
                    .toStream()
                    .mapValues(count -> "count " + count)
                    .to("out");
        };
        try (Scenario scenario =
                new Scenario(topology, StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE)) {
            assertThat(scenario.after("S(null,ab)@1", "S(null,acc)@2", "S(null,b)@3"))
                    .containsExactlyInAnyOrder(
                            "a=sum 2@1", "a=sum 5@2", "b=sum 1@3", "a=count 1@1", "a=count 2@2", "b=count 1@3");
        }
    }
}
