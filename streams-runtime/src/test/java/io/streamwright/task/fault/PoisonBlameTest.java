package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.AbortableTransactionException;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.testing.LogCall;
import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The search for a poison record blames the right one among the units of work that share a transaction. */
final class PoisonBlameTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> in = builder.stream("in");
    private final Multiset<String> runs = HashMultiset.create();

    @ParameterizedTest
    @EnumSource
    void logRefusesAHeldResult_recordThatReleasedItIsNotBlamed(Holder holder) {
        holder.behind(in, builder).filter((key, value) -> !key.equals("end")).to("out");
        try (var app = refusing("out", "2")) {
            app.pipe("ann=1", "bob=2", "cat=3", "dan=7@5000", "end=0@20000");

            assertThat(app.deadLetters()).singleElement().asString().startsWith("bob");
            assertThat(app.read("out")).containsExactly("ann=1", "cat=3", "dan=7");
        }
    }

    @ParameterizedTest
    @EnumSource
    void logRefusesTheRecordThatReleasesResults_noResultIsBlamed(Holder holder) {
        in.to("copy");
        holder.behind(in, builder).filter((key, value) -> !key.equals("end")).to("out");
        try (var app = refusing("copy", "7")) {
            app.pipe("ann=1", "bob=2", "dan=7@5000", "end=0@20000");

            assertThat(app.deadLetters()).singleElement().asString().startsWith("dan=7 input");
            assertThat(app.read("out")).containsExactly("ann=1", "bob=2");
        }
    }

    @ParameterizedTest
    @EnumSource
    void punctuationSharesTheTransactionOfAPoisonRecord_onlyTheRecordIsSkipped(PunctuationType type) {
        in.to("out");
        in.process(() -> new ContextualProcessor<String, String, String, String>() {
                    @Override
                    public void init(ProcessorContext<String, String> context) {
                        context.schedule(
                                Duration.ofSeconds(1),
                                type,
                                time -> context.forward(new Record<>("tick", String.valueOf(time), time)));
                    }

                    @Override
                    public void process(Record<String, String> record) {}
                })
                .to("ticks");
        try (var app = refusing("out", "2")) {
            app.pipe("k=1@0");
            app.read("ticks");
            app.driver.commitByHand();
            app.pipe("k=2@1000", "k=3@1100", "k=4@1200");
            app.driver.advanceWallClockTime(Duration.ofMillis(1_100));
            app.driver.commit();

            assertThat(app.deadLetters()).containsExactly("k=2 input none in");
            assertThat(app.read("out")).containsExactly("k=1", "k=3", "k=4");
            assertThat(app.read("ticks")).containsExactly("tick=1100");
        }
    }

    @Test
    void cachedUpdateKeepsAborting_aggregationOfItsTableStaysExact() {
        KTable<String, String> table = in.toTable(Materialized.as("rows"));
        table.groupBy((key, value) -> KeyValue.pair("all", value))
                .reduce(SkippingApp::sum, (total, old) -> SkippingApp.sum(total, "-" + old))
                .toStream()
                .to("out");
        table.toStream().foreach((key, value) -> abortIf(value.equals("20")));
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1", "ann=20", "ann=3");

            assertThat(app.read("out")).endsWith("all=3");
            assertThat(app.deadLetters()).containsExactly("ann=20 input none in");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WINDOW", "CACHE"})
    void eachOfManyResultsAbortsTwice_noneIsSkipped(Holder holder) {
        holder.behind(
                        in.flatMap((key, value) -> IntStream.range(0, 20)
                                .mapToObj(index -> KeyValue.pair(key + index, value))
                                .toList()),
                        builder)
                .filter((key, value) -> key.startsWith("ann"))
                .peek((key, value) -> abortIf(runs.add(key, 1) < 2))
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1", "end=0@5000");

            assertThat(app.read("out")).hasSize(20).doesNotHaveDuplicates();
        }
    }

    @Test
    void outageHasUsedUpTheLimit_recordThatThenAbortsTwiceIsNotSkipped() {
        in.peek((key, value) -> abortIf(runs.add(key, 1) / 2 == 5)).to("out");
        try (var app = new SkippingApp(builder, "record")) {
            app.driver.faults().at(LogCall.COMMIT).times(10).fail(() -> new TransactionAbortableException("outage"));

            app.pipe("ann=1");

            assertThat(app.read("out")).containsExactly("ann=1");
            assertThat(runs).hasSize(13);
        }
    }

    private SkippingApp refusing(String topic, String value) {
        var app = new SkippingApp(builder, "record");
        app.driver
                .faults()
                .at(LogCall.COMMIT)
                .withRecord(sent -> sent.topic().equals(topic) && new String(sent.value(), UTF_8).equals(value))
                .always()
                .fail(() -> new TransactionAbortableException("poison"));
        return app;
    }

    private static void abortIf(boolean condition) {
        if (condition) {
            throw new AbortableTransactionException("refused");
        }
    }
}
