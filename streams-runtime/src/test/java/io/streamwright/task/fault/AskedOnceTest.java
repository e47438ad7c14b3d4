package io.streamwright.task.fault;

import static io.streamwright.task.fault.SkippingApp.failIf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.testing.LogCall;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rewind asks no record handler again about a failure that it has skipped. */
final class AskedOnceTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<String> asked = new ArrayList<>();
    private final KStream<String, String> in = builder.stream(
            "in",
            Consumed.with(Serdes.String(), Serdes.serdeFrom(Serdes.String().serializer(), (topic, bytes) -> {
                if (bytes[0] == '?') {
                    throw new IllegalArgumentException("a message that varies: " + asked.size());
                }
                return new String(bytes, UTF_8);
            })));
    private int runs;

    @Test
    void oneRecordFailsMoreOftenThanSkipsMayWait_eachFailureHasOneDeadLetter() {
        int failures = RecordFaults.MAX_WAITING_SKIPS + 10;
        in.flatMapValues(value -> Collections.nCopies(failures, value)).foreach((_, _) -> failIf(true));
        try (var app = new SkippingApp(builder, "step")) {
            app.pipe("k=bad");

            assertThat(app.handlerCalls).isEqualTo(failures);
            assertThat(app.deadLetters()).hasSize(failures).anyMatch(letter -> letter.contains(" kept "));
        }
    }

    @Test
    void otherRecordsAreSkippedWithRewinds_eachHandlerIsAskedOncePerRecord() {
        KStream<String, String> checked = in.peek((key, value) -> failIf(value.equals("early")));
        checked.mapValues(value -> value.equals("large") ? "x".repeat(5_000_000) : value)
                .to("out");
        SkippingApp.needingRewinds(checked);
        checked.foreach((key, value) -> failIf(value.equals("late")));
        checked.filter((key, value) -> value.equals("good")).foreach((key, value) -> runs++);
        try (var app = start("record")) {
            IntStream.range(0, 2).forEach(round -> app.pipe("k=good", "k=?", "k=early", "k=large", "k=late"));
            app.driver.commit();

            assertThat(runs).isEqualTo(4);
            assertThat(asked).containsExactly("unreadable", "rejected", "unreadable", "rejected");
            assertThat(app.handlerCalls).isEqualTo(4);
            assertThat(app.deadLetters()).hasSize(8);
            assertThat(app.read("out")).containsExactly("k=good", "k=good");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"step", "record"})
    void commitAborts_skipsOfRecordsAndResultsAreRepeatedUnasked(String scope) {
        Holder.CACHE.behind(in, builder).foreach((key, value) -> failIf(true));
        try (var app = start(scope)) {
            app.pipe("ann=?", "bob=1", "cat=1");
            commitAfterAnAbort(app);

            assertThat(asked).containsExactly("unreadable");
            assertThat(app.handlerCalls).isEqualTo(2);
            assertThat(app.deadLetters())
                    .containsExactly("ann=? input none in", "bob=1 derived kept -", "cat=1 derived kept -");
        }
    }

    @Test
    void recordFailsInAnotherWayAfterARewind_handlerIsAskedAgain() {
        in.foreach((key, value) -> {
            throw runs++ == 0 ? new NumberFormatException() : new IllegalStateException();
        });
        try (var app = start("step")) {
            app.pipe("ann=1");
            commitAfterAnAbort(app);

            assertThat(app.handlerCalls).isEqualTo(2);
            assertThat(app.deadLetters()).hasSize(1);
        }
    }

    @Test
    void recordPassesAfterARewind_isNotSkipped() {
        in.peek((key, value) -> failIf(runs++ == 0)).to("out");
        try (var app = start("step")) {
            app.pipe("ann=1");
            commitAfterAnAbort(app);

            assertThat(app.read("out")).containsExactly("ann=1");
            assertThat(app.deadLetters()).isEmpty();
        }
    }

    private static void commitAfterAnAbort(SkippingApp app) {
        app.driver.faults().at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("passing"));
        app.driver.commit();
    }

    private SkippingApp start(String scope) {
        DeserializationExceptionHandler unreadable = new LogAndContinueExceptionHandler() {
            @Override
            public DeserializationExceptionHandler.Response handleError(
                    ErrorHandlerContext at, ConsumerRecord<byte[], byte[]> record, Exception error) {
                asked.add("unreadable");
                return super.handleError(at, record, error);
            }
        };
        ProductionExceptionHandler rejected = new LogAndContinueProductionExceptionHandler() {
            @Override
            public ProductionExceptionHandler.Response handleError(
                    ErrorHandlerContext at, ProducerRecord<byte[], byte[]> record, Exception error) {
                asked.add("rejected");
                return super.handleError(at, record, error);
            }
        };
        var app = new SkippingApp(
                builder,
                scope,
                Map.of("deserialization.exception.handler", unreadable, "production.exception.handler", rejected));
        app.driver.commitByHand();
        return app;
    }
}
