package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.kstream.KStream;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.testing.InMemorySink;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sink or topic that does not fit a new instance fails only that instance. */
final class StartMismatchTest extends SharedGroupFixture {
    private final InMemorySink<String, String> table = new InMemorySink<>();

    @Test
    void sinkDoesNotFit_onlyTheNewInstanceFails() throws InterruptedException {
        Runnable mismatch = () -> {
            throw ErrorCategory.INVALID_CONFIGURATION.exception("the table lacks column note", null);
        };

        assertOnlyTheNewInstanceFails(writing(id + "-out", mismatch), "the table lacks column note");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sinkIsUnreachableAtTheStartAndThenDoesNotFit_onlyTheNewInstanceFails(boolean hasUncaughtHandler)
            throws InterruptedException {
        StreamsApp first = prepare(writing(id + "-out", () -> {}), "first");
        first.start();
        awaitShare(first, 2 * PARTITIONS);
        var category = new AtomicReference<>(ErrorCategory.PRODUCER_RETRIABLE);
        Runnable access = () -> {
            throw category.get().exception("the table lacks column note", null);
        };
        StreamsApp second = prepareStoppingAll(writing(id + "-out", access), "second");
        if (hasUncaughtHandler) {
            second.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.SHUTDOWN_APPLICATION);
        }
        second.start();

        category.set(ErrorCategory.INVALID_CONFIGURATION);

        await().atMost(AppHarness.LONG).until(second::state, StreamsApp.State.ERROR::equals);
        assertThat(second.failure().orElseThrow()).hasMessageContaining("the table lacks column note");
        awaitShare(first, 2 * PARTITIONS);
        write();
        awaitCaughtUp(first);
        assertThat(table.records()).hasSameSizeAs(KEYS);
    }

    @Test
    void sinkStopsFittingAnInstanceThatHasWrittenToIt_handlerStopsAll() throws InterruptedException {
        StreamsApp first = prepare(writing(id + "-out", () -> {}), "first");
        var fits = new AtomicBoolean(true);
        Runnable access = () -> {
            if (!fits.get()) {
                throw ErrorCategory.INVALID_CONFIGURATION.exception("the table was dropped", null);
            }
        };
        StreamsApp second = prepareStoppingAll(writing(id + "-out", access), "second");
        second.start();
        write();
        awaitCaughtUp(second);
        first.start();
        awaitShare(first, PARTITIONS);

        fits.set(false);
        write();

        await().atMost(AppHarness.LONG).until(first::state, StreamsApp.State.ERROR::equals);
        assertThat(first.failure().orElseThrow()).hasMessageContaining("the table was dropped");
    }

    @Test
    void outputTopicIsMissing_onlyTheNewInstanceFails() throws InterruptedException {
        assertOnlyTheNewInstanceFails(writing("nowhere", () -> {}), "output topic nowhere does not exist");
    }

    @Test
    void sinkIsUnreachable_otherTasksRun() {
        Runnable outage = () -> {
            throw ErrorCategory.PRODUCER_RETRIABLE.exception("cannot connect", null);
        };

        prepare(writing(id + "-out", outage), "first").start();
        write();

        await().atMost(AppHarness.LONG).until(() -> harness.read(id + "-out").size() == KEYS.size());
    }

    @Test
    void closeWhileASinkIsSilent_endsTheStart() {
        var called = new CompletableFuture<Void>();
        var response = new CompletableFuture<Void>();
        Runnable silence = () -> {
            called.complete(null);
            response.join();
        };
        StreamsApp app = prepare(writing(id + "-out", silence), "first");
        try {
            var start = CompletableFuture.runAsync(app::start);
            called.join();

            assertThat(app.close(AppHarness.LONG)).isTrue();

            assertThat(start).succeedsWithin(AppHarness.LONG);
            assertThat(app.state()).isEqualTo(StreamsApp.State.NOT_RUNNING);
        } finally {
            response.complete(null);
        }
    }

    private void assertOnlyTheNewInstanceFails(Topology changed, String message) throws InterruptedException {
        StreamsApp first = prepare(writing(id + "-out", () -> {}), "first");
        first.start();
        awaitShare(first, 2 * PARTITIONS);
        StreamsApp second = prepare(changed, "second", "embedded.auto.create.topics", "false");
        second.setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.SHUTDOWN_APPLICATION);

        assertThatThrownBy(second::start).hasMessageContaining(message);

        write();
        awaitCaughtUp(first);
        assertThat(table.records()).hasSameSizeAs(KEYS);
    }

    private StreamsApp prepareStoppingAll(Topology topology, String instance) {
        return prepare(topology, instance, "transaction.error.handler", StopsAll.class.getName());
    }

    /** Returns a topology whose sink runs {@code access} whenever it would ask its database. */
    private Topology writing(String output, Runnable access) {
        var builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream(id + "-in");
        input.to(output);
        input.writeTo("table", new TransactionalSink<String, String>() {
            @Override
            public void check() {
                access.run();
            }

            @Override
            public SinkWriter<String, String> open(TopicPartition partition) {
                access.run();
                SinkWriter<String, String> writer = table.open(partition);
                return new SinkWriter<>() {
                    @Override
                    public Optional<SinkPosition> position() {
                        return writer.position();
                    }

                    @Override
                    public void write(List<Record<String, String>> records, SinkPosition next) {
                        access.run();
                        writer.write(records, next);
                    }
                };
            }
        });
        return builder.build();
    }

    /** Responds to an invalid configuration as the handler of the README does. */
    public static final class StopsAll implements TransactionErrorHandler {
        @Override
        public TransactionErrorResponse handle(TransactionErrorContext context) {
            return context.category() == ErrorCategory.INVALID_CONFIGURATION
                    ? TransactionErrorResponse.shutdownApplication()
                    : TransactionErrorResponse.reinitialize();
        }
    }
}
