package io.streamwright.task.fault;

import static io.streamwright.errors.ErrorCategory.ABORTABLE;
import static io.streamwright.errors.ErrorCategory.APPLICATION_RECOVERABLE;
import static io.streamwright.errors.TransactionErrorResponse.abortAndRewind;
import static io.streamwright.errors.TransactionErrorResponse.reinitialize;
import static io.streamwright.errors.TransactionErrorResponse.shutdownClient;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.AbortableTransactionException;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.CategoryTransactionErrorHandler.Rule;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TaskMigratedException;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.Fault;
import io.streamwright.testing.LogCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The transaction error handler's responses are followed, although the record handlers would skip anything. */
final class HandlerDecidesTest {
    private static final int ALWAYS = Integer.MAX_VALUE;
    private static final String TOO_LARGE = "x".repeat(20_000_000);

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> in = builder.stream("in");
    private final List<Integer> attempts = new ArrayList<>();

    @Test
    void recordAbortsWithinTheLimitForLongerThanTheTaskTimeout_isNotSkipped() {
        failSecondRecord(20, () -> new AbortableTransactionException("passing"));
        try (var app = start(
                ABORTABLE,
                Rule.answer(abortAndRewind().withBackoff(Duration.ofMinutes(1))).atMost(20))) {
            app.pipe("k=1", "k=2", "k=3");

            assertThat(app.read("out")).containsExactly("k=1", "k=2", "k=3");
            assertThat(attempts).isEqualTo(IntStream.rangeClosed(1, 20).boxed().toList());
        }
    }

    @Test
    void userCodeReportsARecordTooLargeForAnotherSystem_isNoProof() {
        failSecondRecord(5, () -> new AbortableTransactionException("passing", new RecordTooLargeException()));
        try (var app = start(new CategoryTransactionErrorHandler())) {
            app.pipe("k=1", "k=2", "k=3");

            assertThat(app.read("out")).containsExactly("k=1", "k=2", "k=3");
        }
    }

    @Test
    void handlerHasNoLimit_recordIsPoisonAfterTheTaskTimeout() {
        failSecondRecord(ALWAYS, () -> new AbortableTransactionException("never"));
        try (var app = start(context -> abortAndRewind().withBackoff(Duration.ofMinutes(1)))) {
            app.pipe("k=1", "k=2", "k=3");

            assertThat(app.read("out")).containsExactly("k=1", "k=3");
            assertThat(app.deadLetters()).containsExactly("k=2 input none in");
            assertThat(attempts).containsExactly(1, 2, 3, 4, 5, 6, 7);
        }
    }

    @Test
    void handlerHasNoLimit_logOutageBeyondTheTaskTimeout_costsNoRecord() {
        in.to("out");
        try (var app = start(context -> abortAndRewind().withBackoff(Duration.ofMinutes(1)))) {
            app.driver.faults().at(LogCall.COMMIT).times(30).fail(() -> new TransactionAbortableException("outage"));

            app.pipe("k=1", "k=2");

            assertThat(app.read("out")).containsExactly("k=1", "k=2");
            assertThat(attempts).hasSize(30).endsWith(30);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void everyCommitAborts_probeFailsAndNoRecordIsBlamed(int records) {
        in.to("out");
        try (var app = start(ABORTABLE, Rule.answer(abortAndRewind()).atMost(3))) {
            app.driver.faults().at(LogCall.COMMIT).always().fail(() -> new TransactionAbortableException("outage"));
            app.driver.commitByHand();
            IntStream.range(0, records).forEach(index -> app.pipe("k=" + index));

            assertThatThrownBy(app.driver::commit).hasRootCauseMessage("outage");

            assertThat(attempts).containsExactly(1, 2, 3, 4, 5);
            assertThat(app.handlerCalls).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 137, 499})
    void rowIsTooLargeForItsChangelog_isSkippedWithinThreeAttempts(int position) {
        in.mapValues(value -> value.equals("large") ? TOO_LARGE : value)
                .groupByKey()
                .reduce((old, next) -> next);
        in.to("out");
        try (var app = start(ABORTABLE, Rule.answer(abortAndRewind()).atMost(3).then(shutdownClient()))) {
            app.driver.commitByHand();
            IntStream.range(0, 500).forEach(index -> app.pipe(index + (index == position ? "=large" : "=small")));
            app.driver.commit();

            assertThat(app.deadLetters()).containsExactly(position + "=large input none in");
            assertThat(app.read("out")).hasSize(499).doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"APPLICATION_RECOVERABLE", "INVALID_CONFIGURATION"})
    void abortAndRewindForAnUnusableProducer_replacesIt(ErrorCategory category) {
        failSecondRecord(1, () -> category.exception("once", null));
        try (var app = start(category, Rule.answer(abortAndRewind()))) {
            Fault opened = app.driver.faults().at(LogCall.OPEN_WRITER).always().watch();

            app.pipe("k=1", "k=2", "k=3");

            assertThat(app.read("out")).containsExactly("k=1", "k=2", "k=3");
            assertThat(opened.fired()).isEqualTo(1);
        }
    }

    @Test
    void abortAndRewindForACommitThatTookEffect_handlerIsAskedOnce() {
        in.to("out");
        try (var app = start(context -> abortAndRewind())) {
            app.driver.faults().at(LogCall.COMMIT).afterItTookEffect().fail(TimeoutException::new);

            app.pipe("k=1", "k=2");

            assertThat(app.read("out")).containsExactly("k=1", "k=2");
            assertThat(attempts).containsExactly(1);
        }
    }

    @Test
    void userCodeKeepsAskingForARestart_explicitShutdownIsFollowed() {
        failSecondRecord(9, () -> new TaskMigratedException("again"));
        try (var app = start(
                APPLICATION_RECOVERABLE, Rule.answer(reinitialize()).atMost(2).then(shutdownClient()))) {
            assertThatThrownBy(() -> app.pipe("k=1", "k=2")).hasRootCauseInstanceOf(TaskMigratedException.class);

            assertThat(attempts).containsExactly(1, 2, 3);
        }
    }

    @Test
    void punctuatorKeepsAborting_recordBeforeItIsNotBlamed() {
        assertPunctuatorStopsTheTask(context -> {
            throw new AbortableTransactionException("never");
        });
    }

    @Test
    void punctuatorWritesARowThatIsTooLarge_recordBeforeItIsNotBlamed() {
        assertPunctuatorStopsTheTask(context ->
                context.<KeyValueStore<String, String>>getStateStore("rows").put("summary", TOO_LARGE));
    }

    private void assertPunctuatorStopsTheTask(Consumer<ProcessorContext<?, ?>> punctuator) {
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("rows"), Serdes.String(), Serdes.String()));
        in.process(
                        () -> new ContextualProcessor<String, String, String, String>() {
                            @Override
                            public void init(ProcessorContext<String, String> context) {
                                super.init(context);
                                context.schedule(
                                        Duration.ofSeconds(1),
                                        PunctuationType.STREAM_TIME,
                                        time -> punctuator.accept(context));
                            }

                            @Override
                            public void process(Record<String, String> record) {
                                context().forward(record);
                            }
                        },
                        "rows")
                .to("out");
        try (var app = start(ABORTABLE, Rule.answer(abortAndRewind()).atMost(3))) {
            assertThatThrownBy(() -> app.pipe("k=1")).hasMessageContaining("ABORTABLE");

            assertThat(app.handlerCalls).isZero();
        }
    }

    private void failSecondRecord(int times, Supplier<RuntimeException> error) {
        var left = new AtomicInteger(times);
        in.peek((key, value) -> {
                    if (value.equals("2") && left.getAndDecrement() > 0) {
                        throw error.get();
                    }
                })
                .to("out");
    }

    private SkippingApp start(ErrorCategory category, Rule rule) {
        return start(
                CategoryTransactionErrorHandler.builder().on(category, rule).build());
    }

    private SkippingApp start(TransactionErrorHandler handler) {
        TransactionErrorHandler recording = context -> {
            attempts.add(context.attempt());
            return handler.handle(context);
        };
        return new SkippingApp(
                builder, "record", Map.of("transaction.error.handler", recording, "transaction.scope", "task"));
    }
}
