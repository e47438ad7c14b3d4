package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParseException;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.AsyncCall;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.TimerStore;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Failures of the network under handlers that skip, without a classifier. The driver passes the time of each backoff at once. */
final class OutagesTest {
    private static final Async<String, String> CALLS = Async.with(Serdes.String(), Serdes.String());

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Serde<String> reading = Serdes.serdeFrom(
            new StringSerializer(), (_, bytes) -> bytes == null ? null : ask(new String(bytes, UTF_8)));
    private final Serde<String> writing =
            Serdes.serdeFrom((_, value) -> value == null ? null : ask(value).getBytes(UTF_8), new StringDeserializer());

    private Predicate<String> fails = _ -> false;
    private IOException error = new ConnectException("Connection refused");
    private int failures;

    enum Place {
        DESERIALIZER,
        EXTRACTOR,
        PROCESSOR,
        STORE_SERDE,
        TIMER,
        SERIALIZER
    }

    /** The outage lasts several minutes, so the task makes trials. */
    @ParameterizedTest
    @EnumSource
    void longOutage_allRecordsArriveOnce(Place place) {
        fails = _ -> failures < 600;
        try (var app = start(place, "step")) {
            pipeTogether(app, "a=1", "b=2", "c=3");

            assertThat(app.read("out")).containsExactly("a=1", "b=2", "c=3");
            assertThat(app.deadLetters()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DESERIALIZER, step",
        "EXTRACTOR, step",
        "PROCESSOR, step",
        "PROCESSOR, record",
        "STORE_SERDE, record",
        "TIMER, step",
        "SERIALIZER, record"
    })
    void recordsKeepFailingWhileOthersPass_onlyTheyReachTheHandler(Place place, String scope) {
        fails = "bad"::equals;
        try (var app = start(place, scope)) {
            pipeTogether(app, "a=bad", "b=bad", "c=3", "d=bad", "e=5");

            assertThat(app.read("out")).containsExactly("c=3", "e=5");
            assertThat(app.deadLetters()).hasSize(3);
        }
    }

    @Test
    void shortOutageWhileACacheServesOtherRecords_skipsNothing() {
        fails = value -> value.equals("new") && failures < 20;
        try (var app = start(Place.DESERIALIZER, "step")) {
            pipeTogether(app, "a=1", "b=new", "c=3");

            assertThat(app.read("out")).containsExactly("a=1", "b=new", "c=3");
        }
    }

    @Test
    void longOutageWhileACacheServesTheRecordsThatARewindRepeats_skipsNothing() {
        fails = value -> !value.equals("cached") && failures < 600;
        try (var app = start(Place.PROCESSOR, "step")) {
            app.driver.commitByHand();
            pipeTogether(app, "a=cached", "b=2", "c=3");
            app.driver.commit();

            assertThat(app.read("out")).containsExactly("a=cached", "b=2", "c=3");
        }
    }

    @Test
    void onlyTheLastRecordKeepsFailing_itReachesTheHandler() {
        fails = "bad"::equals;
        try (var app = start(Place.PROCESSOR, "step")) {
            app.driver.commitByHand();
            pipeTogether(app, "a=1", "b=bad");
            app.driver.commit();

            assertThat(app.read("out")).containsExactly("a=1");
            assertThat(app.deadLetters()).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"DESERIALIZER", "SERIALIZER"})
    void tombstonesPassDuringAnOutage_skipsNothing(Place place) {
        fails = _ -> failures < 100;
        try (var app = start(place, "step")) {
            pipeTogether(app, "a", "b=2", "c");

            assertThat(app.read("out")).containsExactly("a=null", "b=2", "c=null");
        }
    }

    @Test
    void malformedRecordInATrial_reachesTheHandlerOnce() {
        fails = "bad"::equals;
        builder.<String, String>stream("in")
                .mapValues(value -> Integer.valueOf(ask(value)).toString())
                .to("out");
        try (var app = new SkippingApp(builder, "step")) {
            pipeTogether(app, "a=bad", "b=two", "c=3");

            assertThat(app.read("out")).containsExactly("c=3");
            assertThat(app.handlerCalls).isEqualTo(2);
        }
    }

    static Stream<IOException> errorsOfRecords() {
        return Stream.of(new EOFException(), new IOException("unknown magic byte"), new JsonParseException("no value"));
    }

    @ParameterizedTest
    @MethodSource("errorsOfRecords")
    void ioExceptionOfAParser_reachesTheHandlerAtOnce(IOException ofParser) {
        error = ofParser;
        fails = _ -> true;
        KStream<String, String> in = builder.stream("in");
        in.mapValues(this::ask);
        in.mapValuesBlocking((String _, String value) -> ask(value), CALLS);
        try (var app = new SkippingApp(builder, "step")) {
            app.pipe("a=1");

            assertThat(app.deadLetters()).hasSize(2);
            assertThat(failures).isEqualTo(2);
        }
    }

    @Test
    void classifiedAsInvalidConfiguration_stopsAtOnce() {
        fails = _ -> true;
        builder.<String, String>stream("in").mapValues(this::ask);
        try (var app = new SkippingApp(builder, "step", classifying(ErrorCategory.INVALID_CONFIGURATION))) {
            assertThatThrownBy(() -> app.pipe("a=1")).hasRootCause(error);
            assertThat(failures).isEqualTo(1);
        }
    }

    @Test
    void classifiedAsRetriable_waitsAlthoughOthersPass() {
        fails = value -> value.equals("new") && failures < 100;
        builder.<String, String>stream("in").mapValues(this::ask).to("out");
        try (var app = new SkippingApp(builder, "step", classifying(ErrorCategory.PRODUCER_RETRIABLE))) {
            pipeTogether(app, "a=1", "b=new", "c=3");

            assertThat(app.read("out")).containsExactly("a=1", "b=new", "c=3");
        }
    }

    @ParameterizedTest
    @CsvSource({"1", "4"})
    void callKeepsFailingWhileOthersPass_onlyItsRecordReachesTheHandler(int batchSize) {
        fails = "bad"::equals;
        builder.<String, String>stream("in")
                .mapValuesInBatches(batchSize, Duration.ZERO, this::askAll, CALLS)
                .to("out");
        try (var app = new SkippingApp(builder, "step")) {
            pipeTogether(app, "a=1", "b=bad", "c=3", "d=4");
            pipeEachSecond(app, 20);
            assertThat(app.deadLetters()).isEmpty();
            pipeEachSecond(app, 70);

            assertThat(app.deadLetters()).containsExactly("b=bad input kept in");
            assertThat(app.read("out")).hasSize(93);
        }
    }

    @Test
    void serviceOfCallsIsDownForMinutes_skipsNothing() {
        fails = _ -> true;
        builder.<String, String>stream("in")
                .mapValuesBlocking((String _, String value) -> ask(value), CALLS)
                .to("out");
        try (var app = new SkippingApp(builder, "step")) {
            pipeEachSecond(app, 100);
            fails = _ -> false;
            app.driver.advanceWallClockTime(Duration.ofSeconds(10));

            assertThat(app.read("out")).hasSize(100);
        }
    }

    @Test
    void overloadedServiceAcceptsOtherCallsAtTheirSecondAttempt_unluckyRecordWaits() {
        builder.<String, String>stream("in")
                .mapValuesBlocking(
                        (String _, String value, AsyncCall<?, ?> call) -> {
                            if (call.attempt() < (value.equals("unlucky") ? 14 : 2)) {
                                throw error;
                            }
                            return value;
                        },
                        CALLS)
                .to("out");
        try (var app = new SkippingApp(builder, "step")) {
            app.pipe("a=unlucky");
            pipeEachSecond(app, 90);

            assertThat(app.read("out")).contains("a=unlucky");
        }
    }

    private CompletableFuture<List<String>> askAll(List<AsyncCall<String, String>> calls) {
        return CompletableFuture.completedFuture(
                calls.stream().map(call -> ask(call.value())).toList());
    }

    private String ask(String value) {
        if (fails.test(value)) {
            failures++;
            throw new UncheckedIOException(error);
        }
        return value;
    }

    private static Map<String, ?> classifying(ErrorCategory category) {
        return Map.of(
                "transaction.error.classifier",
                ErrorClassifier.standard().withCategory(ConnectException.class, category));
    }

    private SkippingApp start(Place place, String scope) {
        Consumed<String, String> consumed =
                Consumed.with(Serdes.String(), place == Place.DESERIALIZER ? reading : null);
        if (place == Place.EXTRACTOR) {
            consumed = consumed.withTimestampExtractor(
                    (record, _) -> ask((String) record.value()).length());
        }
        KStream<String, String> in = builder.stream("in", consumed);
        KStream<String, String> out = switch (place) {
            case DESERIALIZER, EXTRACTOR, SERIALIZER -> in;
            case PROCESSOR -> in.mapValues(this::ask);
            case STORE_SERDE ->
                in.groupByKey()
                        .reduce((_, last) -> last, Materialized.with(Serdes.String(), writing))
                        .toStream();
            case TIMER -> {
                var store = new TimerStore<>("timers", Serdes.String(), Serdes.String());
                builder.addStateStore(store.builder());
                yield in.process(() -> new AskingInTimer(store), store.name());
            }
        };
        out.to("out", Produced.with(Serdes.String(), place == Place.SERIALIZER ? writing : Serdes.String()));
        return new SkippingApp(builder, scope);
    }

    private static void pipeEachSecond(SkippingApp app, int seconds) {
        for (int second = 0; second < seconds; second++) {
            app.pipe("key" + second + "=good");
            app.driver.advanceWallClockTime(Duration.ofSeconds(1));
        }
    }

    /** Makes all records wait in the topic before the task takes the first. One without {@code =} is a tombstone. */
    private static void pipeTogether(SkippingApp app, String... records) {
        app.driver.crash();
        var in = app.driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
        for (String record : records) {
            in.pipeInput(record.substring(0, 1), record.length() == 1 ? null : record.substring(2), 0L);
        }
        app.driver.restart();
    }

    private final class AskingInTimer extends ContextualProcessor<String, String, String, String> {
        private final TimerStore<String, String> store;
        private Timers<String, String> timers;

        AskingInTimer(TimerStore<String, String> store) {
            this.store = store;
        }

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            timers =
                    context.timers(store, timer -> context.forward(new Record<>(timer.key(), ask(timer.payload()), 0)));
        }

        @Override
        public void process(Record<String, String> record) {
            timers.setInEventTime(record.key(), "ask", 0, record.value());
        }
    }
}
