package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.KStream;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.testing.InMemorySink;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** A sink or topic that does not fit a new instance fails only that instance's start. */
final class StartMismatchTest extends SharedGroupFixture {
    private final InMemorySink<String, String> table = new InMemorySink<>();

    @Test
    void sinkDoesNotFit_onlyTheNewInstanceFails() throws InterruptedException {
        Runnable mismatch = () -> {
            throw ErrorCategory.INVALID_CONFIGURATION.exception("the table lacks column note", null);
        };

        assertOnlyTheNewInstanceFails(writing(id + "-out", mismatch), "the table lacks column note");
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
                return table.open(partition);
            }
        });
        return builder.build();
    }
}
