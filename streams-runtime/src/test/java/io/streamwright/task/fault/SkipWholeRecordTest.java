package io.streamwright.task.fault;

import static io.streamwright.task.fault.SkippingApp.failIf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.LongRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A skipped record leaves nothing but its dead letter. */
final class SkipWholeRecordTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final Multiset<String> runs = HashMultiset.create();
    private boolean isFixed;

    private KStream<String, String> input() {
        return builder.<String, String>stream("in").peek((key, value) -> runs.add(key));
    }

    private void addTransfers(KStream<String, String> transfers) {
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("balances"), Serdes.String(), Serdes.Long()));
        transfers.process(
                () -> new ContextualProcessor<String, String, Void, Void>() {
                    @Override
                    public void process(Record<String, String> transfer) {
                        add("ann", -Long.parseLong(transfer.value()));
                        failIf(transfer.key().equals("zoe") && !isFixed);
                        add(transfer.key(), Long.parseLong(transfer.value()));
                    }

                    private void add(String account, long amount) {
                        KeyValueStore<String, Long> balances = context().getStateStore("balances");
                        balances.put(account, Objects.requireNonNullElse(balances.get(account), 0L) + amount);
                    }
                },
                "balances");
    }

    @ParameterizedTest
    @CsvSource({", -15, none", "record, -15, none", "step, -35, kept"})
    void transferFailsAfterItsDebit_scopeDecidesWhetherTheDebitStays(String scope, long ofAnn, String effects) {
        addTransfers(input());
        try (var app = new SkippingApp(builder, scope)) {
            KeyValueStore<String, Long> balances = app.driver.getKeyValueStore("balances");
            app.pipe("bob=10", "zoe=20", "bob=5");
            assertThat(balances.get("ann")).isEqualTo(ofAnn);
            assertThat(balances.get("bob")).isEqualTo(15);
            assertThat(app.deadLetters()).containsExactly("zoe=20 input " + effects + " in");

            isFixed = true;
            app.pipe("zoe=20");
            assertThat(balances.get("ann")).isEqualTo(ofAnn - 20);
            assertThat(balances.get("zoe")).isEqualTo(20);
        }
    }

    @ParameterizedTest
    @CsvSource({", ann=1 zoe=x", "record, ann=1"})
    void handlerReturnsNoDeadLetter_archiveKeepsTheRecordByDefault(String scope, String archived) {
        KStream<String, String> in = input();
        in.to("archive");
        in.foreach((key, value) -> failIf(value.equals("x")));
        in.to("later");
        var silent = new LogAndContinueProcessingExceptionHandler() {
            @Override
            public void configure(Map<String, ?> configs) {} // so it has no topic
        };
        try (var app = new SkippingApp(builder, scope, Map.of("processing.exception.handler", silent))) {
            app.pipe("ann=1", "zoe=x");

            assertThat(List.of(app.read("archive"), app.read("later"))).containsOnly(List.of(archived.split(" ")));
        }
    }

    @Test
    void rowFailsBehindATableThatReusesItsSourceTopic_leavesOnlyItsDeadLetter() {
        Materialized<String, String, KeyValueStore<Bytes, byte[]>> rows = Materialized.as("rows");
        addTransfers(builder.table("in", rows.withCachingDisabled()).toStream());
        try (var app = new SkippingApp(builder, null, Map.of("topology.optimization", "all"))) {
            app.pipe("bob=10", "zoe=20");

            assertThat(app.driver.getKeyValueStore("balances").get("ann")).isEqualTo(-10L);
            assertThat(app.driver.getKeyValueStore("rows").get("zoe")).isNull();
            assertThat(app.deadLetters()).containsExactly("zoe=20 input none in");
        }
    }

    @Test
    void tableReusesItsSourceTopic_getsNoChangelog_andRecordsOfTheStreamAreSkippedWhole() {
        addTransfers(input().leftJoin(builder.table("accounts"), (amount, account) -> amount));
        try (var app = new SkippingApp(builder, null, Map.of("topology.optimization", "all"))) {
            app.driver
                    .createInputTopic("accounts", new StringSerializer(), new StringSerializer())
                    .pipeInput("bob", "open");

            app.pipe("bob=10", "zoe=20");

            assertThat(app.driver.getKeyValueStore("balances").get("ann")).isEqualTo(-10L);
            assertThat(app.driver.producedTopicNames()).noneMatch(topic -> topic.contains("accounts"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsThatATestHasPutIntoAStore_surviveTheRewind(boolean commitsByHand) {
        addTransfers(SkippingApp.needingRewinds(input()));
        try (var app = new SkippingApp(builder)) {
            if (commitsByHand) {
                app.driver.commitByHand();
            }
            app.driver.getKeyValueStore("balances").put("ann", 100L);
            if (commitsByHand) {
                app.driver.commit();
            }
            app.pipe("zoe=20");

            assertThat(app.driver.getKeyValueStore("balances").get("ann")).isEqualTo(100L);
        }
    }

    @Test
    void manyRecordsFailAfterAWrite_noneRunsMoreThanTwice_andTheHandlerIsAskedOnce() {
        addTransfers(SkippingApp.needingRewinds(input()));
        try (var app = new SkippingApp(builder)) {
            app.driver.commitByHand();
            IntStream.range(0, 100).forEach(index -> app.pipe(index % 10 > 7 ? "zoe=1" : index + "=1"));
            app.driver.commit();

            assertThat(app.driver.getKeyValueStore("balances").get("ann")).isEqualTo(-80L);
            assertThat(app.deadLetters()).hasSize(20);
            assertThat(app.handlerCalls).isEqualTo(20);
            assertThat(runs.setCount("zoe", 0)).isEqualTo(20);
            assertThat(runs.entrySet()).allMatch(record -> record.getCount() <= 2);
        }
    }

    @Test
    void recordFailsBeforeAnyEffect_needsNoRewind_andAdvancesNoTime() {
        input().groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(1)))
                .aggregate(() -> "0", (key, value, sum) -> SkippingApp.sum(sum, value))
                .toStream((window, sum) -> window.key())
                .to("out");
        try (var app = new SkippingApp(builder)) {
            app.driver.commitByHand();
            app.pipe("ann=1@0", "zoe=x@9000", "bob=2@1");
            app.driver.commit();

            assertThat(app.read("out")).containsExactly("ann=1", "bob=2");
            assertThat(runs).containsExactlyInAnyOrder("ann", "zoe", "bob");
            assertThat(app.deadLetters()).containsExactly("zoe=x input none in");
        }
    }

    @Test
    void recordFailsBehindDistinct_comesOutWhenItIsSentAgain() {
        input().distinct(Duration.ofSeconds(9))
                .peek((key, value) -> failIf(!isFixed))
                .to("out");
        try (var app = new SkippingApp(builder)) {
            app.pipe("ann=1");
            isFixed = true;
            app.pipe("ann=1", "ann=1");

            assertThat(app.read("out")).containsExactly("ann=1");
        }
    }

    @Test
    void productionHandlerSkips_otherBranchesLoseTheRecordToo() {
        KStream<String, String> in = input();
        in.to("before");
        in.mapValues(value -> value.repeat(Integer.parseInt(value))).to("large");
        in.to("after");
        try (var app = new SkippingApp(builder)) {
            app.pipe("zoe=999999", "ann=1");

            assertThat(List.of(app.read("before"), app.read("large"), app.read("after")))
                    .containsOnly(List.of("ann=1"));
            assertThat(app.deadLetters()).containsExactly("zoe=999999 input none in");
        }
    }

    @Test
    void processorCatchesTheSkipAndContinues_nothingOfThatStays() {
        input().process(() -> new ContextualProcessor<String, String, String, String>() {
                    @Override
                    public void process(Record<String, String> record) {
                        try {
                            context().forward(record);
                        } catch (RuntimeException e) {
                            context().forward(record.withValue("fallback"));
                        }
                    }
                })
                .peek((key, value) -> failIf(value.equals("x")))
                .to("out");
        try (var app = new SkippingApp(builder)) {
            app.pipe("zoe=x", "ann=1");

            assertThat(app.read("out")).containsExactly("ann=1");
            assertThat(app.deadLetters()).containsExactly("zoe=x input none in");
        }
    }

    @Test
    void aggregatorChangesItsObjectAndThrows_changeIsUndone() {
        Serde<StringBuilder> texts = Serdes.serdeFrom(
                (topic, text) -> text.toString().getBytes(UTF_8),
                (topic, bytes) -> new StringBuilder(new String(bytes, UTF_8)));
        input().groupByKey()
                .aggregate(
                        StringBuilder::new,
                        (key, value, text) -> {
                            text.append(value);
                            failIf(value.equals("x"));
                            return text;
                        },
                        Materialized.with(null, texts))
                .toStream()
                .to("out");
        try (var app = new SkippingApp(builder, null, Map.of("dsl.aggregates.as.objects", true))) {
            app.driver.commitByHand();
            app.pipe("ann=1", "ann=2", "ann=3", "ann=x", "ann=4");
            app.driver.commit();

            assertThat(app.read("out")).endsWith("ann=1234");
        }
    }

    @ParameterizedTest
    @CsvSource({"false, none", "true, kept"})
    void stepIsSkipped_deadLetterKnowsOfLaterBranches(boolean hasBranch, String effects) {
        KStream<String, String> in = input();
        in.foreach((key, value) -> failIf(true));
        in.filter((key, value) -> hasBranch).to("out");
        try (var app = new SkippingApp(builder, "step")) {
            app.pipe("zoe=x");

            assertThat(app.deadLetters()).containsExactly("zoe=x input " + effects + " in");
        }
    }

    @ParameterizedTest
    @EnumSource
    void badRecordsFromTheFuture_changeNoOutput(Holder holder) {
        LongRuns.seeds(1, 50).forEach(seed -> {
            var random = new SplittableRandom(seed);
            List<String> all = IntStream.range(0, 40)
                    .mapToObj(index -> "k" + random.nextInt(3)
                            + (random.nextInt(4) == 0
                                    ? "=" + -random.nextInt(1, 3) + "@" + (300 * index + random.nextInt(9_000))
                                    : "=" + index + "@" + 300 * index))
                    .toList();
            List<String> good =
                    all.stream().filter(record -> !record.contains("-")).toList();

            assertThat(outputOf(holder, all)).as("seed %d", seed).isNotEmpty().isEqualTo(outputOf(holder, good));
        });
    }

    /** The value -1 fails before the operator, and -2 after it. */
    private static List<String> outputOf(Holder holder, List<String> input) {
        var builder = new StreamsBuilder();
        KStream<String, String> in =
                builder.<String, String>stream("in").peek((key, value) -> failIf(value.equals("-1")));
        holder.behind(in, builder).to("out");
        in.foreach((key, value) -> failIf(value.equals("-2")));
        try (var app = new SkippingApp(builder)) {
            List<String> output = new ArrayList<>();
            for (String record : input) {
                app.pipe(record);
                app.read("out").forEach(result -> output.add(result + " after " + record));
            }
            return output;
        }
    }
}
