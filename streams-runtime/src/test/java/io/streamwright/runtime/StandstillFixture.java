package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionFactory;

/** Stages standstills and waits for the sentences that explain them. */
abstract class StandstillFixture extends RestoreFixture {

    static final TaskId FIRST = new TaskId(0, 0);
    static final TaskId BUSY = new TaskId(1, 0);

    static ConditionFactory soon() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(AppHarness.LONG.multipliedBy(2));
    }

    /** Waits until the task has this kind of wait, with a sentence that matches the regular expression. */
    static TaskReport awaitWait(StreamsApp app, TaskId task, Wait.Kind kind, String sentence) {
        return awaitTask(
                app,
                task,
                report -> report.waitingFor().kind() == kind
                        && report.waitingFor().sentence().matches(sentence));
    }

    static TaskReport awaitTask(StreamsApp app, TaskId task, Predicate<TaskReport> wanted) {
        Optional<TaskReport> found = soon().until(
                        () -> app.status().task(task),
                        report -> report.filter(wanted).isPresent());
        return found.orElseThrow();
    }

    Topology copy() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input).foreach((key, value) -> {});
        return builder.build();
    }

    /** Returns a topology whose first task is idle, and whose task {@link #BUSY} keeps processing its own output. */
    Topology idleAndBusy() {
        String loop = id + "-loop";
        harness.createTopic(loop, 1);
        harness.write(loop, "a", "1");
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input).foreach((key, value) -> {});
        builder.stream(loop).to(loop);
        return builder.build();
    }

    /** Holds another producer's transaction open on the input, with a committed record behind it. */
    void assertOpenTransactionIsNamed(StreamsApp app) {
        var partition = new TopicPartition(input, 0);
        var options = new WriterOptions(id + "-billing", Duration.ofMinutes(5), AppHarness.LONG);
        try (TransactionalWriter foreign = harness.log().openWriter(options)) {
            leaveTransactionOpen(foreign, partition);
            harness.write(input, "behind", "1");

            TaskReport report = awaitWait(
                    app,
                    FIRST,
                    Wait.Kind.OPEN_TRANSACTION,
                    "Waits for transaction " + id + "-billing, which has been open for \\d+ m?s \\(timeout 5 min\\)"
                            + " and hides \\d+ offsets of " + partition + " from offset \\d+ on\\.");

            assertThat(report.lag()).hasValue(0);
            assertThat(app.status().readiness().ok()).isTrue();
            foreign.abort().join();
            awaitTask(app, FIRST, after -> after.records() == report.records() + 1);
        }
        awaitWait(app, FIRST, Wait.Kind.INPUT, "Waits for new records on " + partition + "\\.");
    }

    /** Holds up the threads that pass it until it is closed. Declare it after the application, which it would block. */
    static final class Gate implements AutoCloseable {
        private final CountDownLatch released = new CountDownLatch(1);

        void pass() {
            Uninterruptibles.awaitUninterruptibly(released);
        }

        void release() {
            released.countDown();
        }

        @Override
        public void close() {
            release();
        }
    }
}
