package io.streamwright.task.fault;

import static io.streamwright.task.fault.SkippingApp.failIf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.AbortableTransactionException;
import io.streamwright.errors.LogAndFailProcessingExceptionHandler;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.state.Stores;
import io.streamwright.testing.TestRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A result that fails is not the record during which it was emitted. */
final class DerivedResultsTest {
    private static final String[] INPUT = {"ann=1@0", "bob=2@0", "cat=3@5000", "end=0@20000"};

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> in = builder.stream("in");

    @ParameterizedTest
    @EnumSource
    void stepFailsForAResult_deadLetterHasThatResult(Holder holder) {
        holder.behind(in, builder)
                .peek((key, value) -> failIf(key.equals("ann")))
                .to("out");

        assertOnlyAnnIsSkipped("step");
    }

    @ParameterizedTest
    @EnumSource(names = {"CACHE", "SUPPRESSION", "JOIN_WITH_GRACE", "DELAY", "CALL_BEHIND_CACHE"})
    void failedResultHasHeaders_deadLetterKeepsThem(Holder holder) {
        holder.behind(in, builder).foreach((key, value) -> failIf(key.equals("ann")));
        var tenant = new RecordHeader("tenant", new byte[] {7});

        try (var app = new SkippingApp(builder, "record")) {
            app.driver
                    .createInputTopic("in", new StringSerializer(), new StringSerializer())
                    .pipeInput(new TestRecord<>("ann", "1", new RecordHeaders().add(tenant), 0L));
            app.pipe("cat=3@5000");

            assertThat(app.records("dead").get(0).headers().headers("tenant")).containsExactly(tenant);
        }
    }

    @Test
    void handlerFailsTheTaskForAResult_deadLetterSaysThatItsInputsAreKept() {
        Holder.WINDOW.behind(in, builder).foreach((key, value) -> failIf(true));

        try (var app = new SkippingApp(
                builder,
                "record",
                Map.of("processing.exception.handler", LogAndFailProcessingExceptionHandler.class))) {
            assertThatThrownBy(() -> app.pipe("ann=1@0", "cat=3@5000")).hasRootCauseMessage("a bad record");

            assertThat(app.deadLetters()).containsExactly("ann=1 derived kept -");
        }
    }

    @ParameterizedTest
    @EnumSource
    void resultFailsAfterItsOutput_isSkippedWhole(Holder holder) {
        KStream<String, String> results = holder.behind(in, builder);
        results.to("out");
        results.foreach((key, value) -> failIf(key.equals("ann")));

        assertOnlyAnnIsSkipped("record");
    }

    @ParameterizedTest
    @EnumSource
    void resultKeepsAbortingItsTransaction_isThePoisonRecord(Holder holder) {
        holder.behind(in, builder)
                .peek((key, value) -> {
                    if (key.equals("ann")) {
                        throw new AbortableTransactionException("never for ann");
                    }
                })
                .to("out");

        assertOnlyAnnIsSkipped("step");
    }

    @ParameterizedTest
    @EnumSource(names = {"WINDOW", "SESSION", "SUPPRESSION", "CACHE", "LEFT_JOIN", "JOIN_WITH_GRACE", "DELAY"})
    void storedResultIsUnreadable_costsNoOtherRecord(Holder holder) {
        holder.behind(in, builder).to("out");

        assertOnlyAnnIsSkipped(
                new SkippingApp(builder, "record", Map.of("default.value.serde", UnreadableInStores.class)));
    }

    private void assertOnlyAnnIsSkipped(String scope) {
        assertOnlyAnnIsSkipped(new SkippingApp(builder, scope));
    }

    private static void assertOnlyAnnIsSkipped(SkippingApp app) {
        try (app) {
            app.pipe(INPUT);

            // A suppressed window is stored with its start in the key.
            assertThat(app.deadLetters()).singleElement().asString().matches("ann(\0{8})?=1 derived kept -");
            assertThat(app.read("out"))
                    .filteredOn(result -> !result.startsWith("end"))
                    .containsExactly("bob=2", "cat=3");
        }
    }

    @Test
    void joinerFailsForAnUnmatchedRecord_recordThatClosedItIsStillJoined() {
        in.leftJoin(
                        builder.stream("other"),
                        (left, right) -> {
                            failIf(left.equals("1"));
                            return left;
                        },
                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofSeconds(1)))
                .to("out");

        assertOnlyAnnIsSkipped("step");
    }

    @Test
    void stepFailsForAnExpiredRow_recordThatExpiredItStays() {
        in.toTable(Materialized.<String, String>as(Stores.inMemoryKeyValueStore("rows"))
                        .withCachingDisabled()
                        .withTimeToLive(Duration.ofSeconds(1)))
                .toStream()
                .peek((key, value) -> failIf(value == null))
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1@0", "cat=3@5000");

            assertThat(app.deadLetters()).containsExactly("ann=null derived kept -");
            assertThat(app.read("out")).containsExactly("ann=1", "cat=3");
        }
    }

    @Test
    void callBehindATableJoinFails_deadLetterHasTheInput() {
        Holder.called(in.leftJoin(builder.table("other"), (left, right) -> "joined"))
                .foreach((key, value) -> failIf(true));
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1");

            assertThat(app.deadLetters()).containsExactly("ann=1 input kept in");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WINDOW", "CACHE", "DELAY"})
    @Tag("slow")
    void halfOfManyResultsFailAfterTheirOutput_costIsLinear(Holder holder) {
        List<String> runs = new ArrayList<>();
        KStream<String, String> results = holder.behind(in, builder).filter((key, value) -> !key.equals("end"));
        SkippingApp.needingRewinds(results).peek((key, value) -> runs.add(key)).to("out");
        results.foreach((key, value) -> failIf(value.equals("1")));
        try (var app = new SkippingApp(builder, "record")) {
            app.driver.commitByHand();
            IntStream.range(0, 200).forEach(index -> app.pipe(index + "=" + index % 2));
            app.pipe("end=0@5000");
            app.driver.commit();

            assertThat(app.deadLetters()).hasSize(100).doesNotHaveDuplicates();
            assertThat(app.read("out")).hasSize(100).doesNotHaveDuplicates().allMatch(result -> result.endsWith("=0"));
            assertThat(runs).hasSizeLessThan(1_000);
        }
    }

    /** Cannot read back the value 1 from a store. */
    public static final class UnreadableInStores extends Serdes.WrapperSerde<String> {
        public UnreadableInStores() {
            super(Serdes.String().serializer(), (topic, bytes) -> {
                failIf(!topic.equals("in") && bytes[0] == '1');
                return new String(bytes, UTF_8);
            });
        }
    }
}
