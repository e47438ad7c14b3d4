package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Named;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.ErrorEvent.Outcome;
import io.streamwright.runtime.ErrorEvent.Source;
import io.streamwright.runtime.status.ErrorTimeline;
import io.streamwright.task.fault.FaultKind;
import io.streamwright.task.fault.FaultListener.Fate;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ErrorTimelineTest extends StandstillFixture {

    private final FaultyLog log = new FaultyLog();

    @BeforeEach
    void connect() {
        connect("memory:" + id);
    }

    @Test
    void retriedCommit_isOneEventThatCountsItsAttempts_andRecovers() throws Exception {
        log.at(LogCall.COMMIT).times(3).fail(() -> new NotEnoughReplicasException("one replica"));
        writeOnes(1);
        try (StreamsApp app = new StreamsApp(copy(), settings("disk", "retry.backoff.ms", "1"), log)) {
            app.start();
            awaitCaughtUp(app);

            assertThat(app.status().errors())
                    .singleElement()
                    .satisfies(event -> assertThat(event)
                            .isEqualTo(new ErrorEvent(
                                    1,
                                    event.timeMs(),
                                    Optional.of(FIRST),
                                    Source.TRANSACTION,
                                    Optional.of(ErrorCategory.PRODUCER_RETRIABLE),
                                    "commit",
                                    NotEnoughReplicasException.class.getName(),
                                    "one replica",
                                    "RETRY",
                                    3,
                                    3,
                                    Outcome.RECOVERED)));
        }
    }

    @Test
    void backoffOfTheHandler_isWhatTheTaskWaitsFor_untilItIsClosed() {
        log.at(LogCall.COMMIT).fail(() -> new NotEnoughReplicasException("one replica"));
        writeOnes(1);
        StreamsApp app = new StreamsApp(copy(), settings("disk"), log);
        try (app) {
            app.setTransactionErrorHandler(
                    error -> TransactionErrorResponse.retry().withBackoff(Duration.ofHours(1)));
            app.start();

            awaitWait(
                    app,
                    FIRST,
                    Wait.Kind.BACKOFF,
                    "Tries again in 59 min \\d+ s after attempt 1 ended with NotEnoughReplicasException \\(one replica\\)\\.");
            assertThat(app.status().errors()).extracting(ErrorEvent::outcome).containsExactly(Outcome.RETRYING);
        }
        assertThat(app.status().errors()).extracting(ErrorEvent::outcome).containsExactly(Outcome.TASK_CLOSED);
    }

    @Test
    void fatalError_showsBothDecisions_andFailsLiveness() {
        log.at(LogCall.COMMIT).fail(() -> new TopicAuthorizationException("secret detail"));
        writeOnes(1);
        try (StreamsApp app = new StreamsApp(copy(), settings("disk"), log)) {
            assertThat(app.status().liveness().ok()).isTrue();
            assertThat(app.status().readiness().ok()).isFalse();
            app.start();
            AppHarness.awaitFailure(app);

            InstanceStatus status = app.status();
            assertThat(status.errors())
                    .extracting(ErrorEvent::source, ErrorEvent::category, ErrorEvent::decision, ErrorEvent::outcome)
                    .containsExactly(
                            tuple(
                                    Source.TRANSACTION,
                                    Optional.of(ErrorCategory.INVALID_CONFIGURATION),
                                    "SHUTDOWN_CLIENT",
                                    Outcome.TASK_FAILED),
                            tuple(Source.UNCAUGHT, Optional.empty(), "SHUTDOWN_CLIENT", Outcome.SHUT_DOWN));
            assertThat(status.liveness())
                    .isEqualTo(new InstanceStatus.Health(false, "The application has failed; its state is ERROR."));
            assertThat(status.readiness().ok()).isFalse();
            Wait wait = status.task(FIRST).orElseThrow().waitingFor();
            assertThat(wait.kind()).isEqualTo(Wait.Kind.STOPPED);
            assertThat(wait.sentence()).contains("secret detail");
        }
    }

    @Test
    void failedOpeningAndPoll_recoverWithoutACommit() throws Exception {
        log.at(LogCall.OPEN_WRITER).fail(() -> new TimeoutException("opening"));
        Fault polls = log.at(LogCall.POLL).always().fail(() -> new TimeoutException("polling"));
        try (StreamsApp app = new StreamsApp(copy(), settings("disk", "retry.backoff.ms", "1"), log)) {
            app.start();
            awaitWait(app, FIRST, Wait.Kind.BACKOFF, "Its thread reads again after attempt \\d+ .*\\(polling\\)\\.");

            polls.disarm();

            soon().untilAsserted(() -> assertThat(app.status().errors())
                    .extracting(ErrorEvent::source, ErrorEvent::outcome)
                    .containsExactlyInAnyOrder(
                            tuple(Source.READ, Outcome.RECOVERED), tuple(Source.TRANSACTION, Outcome.RECOVERED)));
        }
    }

    @Test
    void skippedRecords_areCountedInOneEventForEachHandler() throws Exception {
        harness.write(input, "a", "no", "a", "four", "a", "no", "a", "four", "a", "no");
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.String(), Serdes.Integer()))
                .foreach((key, value) -> fail(), Named.as("check"));
        var settings = settings(
                "disk",
                "deserialization.exception.handler",
                LogAndContinueExceptionHandler.class.getName(),
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName(),
                "errors.dead.letter.queue.topic.name",
                "dead");
        try (StreamsApp app = harness.app(builder.build(), settings)) {
            app.start();
            awaitCaughtUp(app);

            assertThat(app.status().errors())
                    .extracting(ErrorEvent::source, ErrorEvent::decision, ErrorEvent::count, ErrorEvent::outcome)
                    .containsExactlyInAnyOrder(
                            tuple(Source.DESERIALIZATION, "RESUME", 3L, Outcome.DEAD_LETTERED),
                            tuple(Source.PROCESSING, "RESUME", 2L, Outcome.DEAD_LETTERED));
            assertThat(app.status().errors())
                    .anyMatch(event -> event.location().contains("partition=0 offset=3 processor=check"));
        }
    }

    @Test
    void failureThatTheUncaughtHandlerRetries_recoversWithTheNextCommit() throws Exception {
        writeOnes(1);
        try (StreamsApp app = app(failingTwice(), "disk", "retry.backoff.ms", "1")) {
            app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
            app.start();
            awaitTask(app, FIRST, task -> task.lastCommit().isPresent());

            assertThat(app.status().errors())
                    .allMatch(event -> event.exception().equals(IllegalStateException.class.getName()))
                    .extracting(ErrorEvent::source, ErrorEvent::decision, ErrorEvent::attempt, ErrorEvent::outcome)
                    .containsExactly(
                            tuple(Source.PROCESSING, "FAIL", 2, Outcome.TASK_FAILED),
                            tuple(Source.UNCAUGHT, "REPLACE_THREAD", 2, Outcome.RECOVERED));
        }
    }

    @Test
    void moreErrorsThanFit_displaceTheOldest_andLongMessagesAreShortened() {
        var timeline = new ErrorTimeline(Clock.system());
        var error = new IllegalStateException("x".repeat(100_000));

        for (int task = 0; task <= ErrorTimeline.MAX_EVENTS; task++) {
            timeline.recordFailed(new TaskId(0, task), FaultKind.PROCESSING, "", error, 1, Fate.SKIPPED);
        }

        assertThat(timeline.events()).hasSize(ErrorTimeline.MAX_EVENTS);
        assertThat(timeline.events().get(0).task()).hasValue(new TaskId(0, 1));
        assertThat(timeline.events().get(0).message()).hasSize(1_000);
    }

    private Topology failingTwice() {
        var calls = new AtomicInteger();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input).foreach((key, value) -> {
            if (calls.incrementAndGet() <= 2) {
                fail();
            }
        });
        return builder.build();
    }

    private static void fail() {
        throw new IllegalStateException("refused");
    }
}
