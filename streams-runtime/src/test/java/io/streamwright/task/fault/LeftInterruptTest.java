package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.testing.LogCall;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A call that fails and sets the interrupt flag in its catch block costs only its own record. */
final class LeftInterruptTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    @ParameterizedTest
    @EnumSource
    void callFailsForOneOfSeveralHeldResults_othersPass(Holder holder) {
        holder.behind(input(), builder)
                .filter((key, value) -> !key.equals("end"))
                .mapValues(LeftInterruptTest::call)
                .to("out");

        assertOneIsSkipped("ann=1", "bob=2", "cat=3", "end=0@5000");
    }

    @Test
    void callFailsForOnePartOfARecord_othersPass() {
        input().flatMapValues(value -> List.of("1", "2", "3"))
                .mapValues(LeftInterruptTest::call)
                .to("out");

        assertOneIsSkipped("ann=all");
    }

    @Test
    void callFailsInADeserializer_nextRecordsPass() {
        var values = Serdes.serdeFrom(Serdes.String().serializer(), (topic, bytes) -> call(new String(bytes, UTF_8)));
        input().to("middle");
        builder.stream("middle", Consumed.with(Serdes.String(), values)).to("out");

        assertOneIsSkipped("ann=1", "bob=2", "cat=3");
    }

    @Test
    void asynchronousCallFailsAsItStarts_nextCallsPass() {
        input().mapValuesAsync(
                        (key, value, call) -> CompletableFuture.completedFuture(call(value)),
                        Async.with(Serdes.String(), Serdes.String()).withMaxAttempts(1))
                .to("out");

        assertOneIsSkipped("ann=1", "bob=2", "cat=3");
    }

    @Test
    void transactionErrorHandlerSetsTheFlag_taskGoesOn() {
        TransactionErrorHandler handler = context -> {
            Thread.currentThread().interrupt();
            return TransactionErrorResponse.abortAndRewind();
        };
        input().to("out");
        try (var app = new SkippingApp(builder, "step", Map.of("transaction.error.handler", handler))) {
            app.driver.faults().at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("passing"));

            app.pipe("ann=1");

            assertThat(app.read("out")).containsExactly("ann=1");
        }
    }

    @Test
    void processorSetsTheFlagAsItClosesForARewind_taskGoesOn() {
        SkippingApp.needingRewinds(input())
                .process(() -> new ContextualProcessor<String, String, String, String>() {
                    private boolean hasFailed;

                    @Override
                    public void process(Record<String, String> record) {
                        hasFailed = record.value().equals("1");
                        context().forward(record.withValue(call(record.value())));
                    }

                    @Override
                    public void close() {
                        if (hasFailed) {
                            Thread.currentThread().interrupt();
                        }
                    }
                })
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            app.pipe("ann=1", "bob=2");

            assertThat(app.read("out")).containsExactly("bob=2");
        }
    }

    private KStream<String, String> input() {
        return builder.stream("in");
    }

    /** Fails for 1, and like any blocking call on an interrupted thread. */
    private static String call(String value) {
        if (Thread.interrupted() || value.equals("1")) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the call has failed");
        }
        return value;
    }

    private void assertOneIsSkipped(String... input) {
        try (var app = new SkippingApp(builder, "step")) {
            app.driver.commitByHand();
            app.pipe(input);
            app.driver.commit();

            assertThat(app.deadLetters()).hasSize(1);
            assertThat(app.records("out")).extracting(record -> record.value()).containsExactlyInAnyOrder("2", "3");
        }
    }
}
