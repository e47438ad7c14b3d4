package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.Processor;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The walk of {@link ErrorTableWalkTest} with shared transactions. Each exception of the KIP-1050 table strikes a transaction of
 * one of two tasks. Checks the category that its handler gets, the output and the store, and that the other task
 * notices nothing.
 */
@Tag("slow")
class GroupErrorTableWalkTest {
    private static final TaskId STRUCK = new TaskId(0, 0);
    private static final String[] FAST = {"commit.interval.ms", "5", "retry.backoff.ms", "1"};

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private final FaultyLog log = new FaultyLog();
    private final RecordingErrorHandler handler = new RecordingErrorHandler();
    private final AtomicInteger processedBeside = new AtomicInteger();

    private AppHarness harness;
    private CountedWords words;
    private CountedWords beside;

    @BeforeEach
    void openLog() {
        harness = new AppHarness(directory);
        words = new CountedWords(harness, "in", 1);
        beside = new CountedWords(harness, "other", 1);
        words.write();
        beside.write();
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    static Stream<ErrorTableCase> whileCommitting() {
        return selected(Stream.concat(ErrorTableCases.whileWriting(), ErrorTableCases.whileAborting()));
    }

    static Stream<ErrorTableCase> whileOpening() {
        return selected(ErrorTableCases.whileOpening());
    }

    /** Except in the long run, takes the first exception of each category at each call. */
    private static Stream<ErrorTableCase> selected(Stream<ErrorTableCase> cases) {
        Set<List<?>> seen = new HashSet<>();
        return cases.filter(
                one -> LongRuns.isLong() || seen.add(List.of(one.category(), one.call(), one.tookEffect())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource
    void whileCommitting(ErrorTableCase one) throws Exception {
        try (StreamsApp app = application()) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();

            if (one.call() == LogCall.ABORT) {
                log.at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("so that it aborts"));
            }
            Fault fault = one.armForAnyWriter(log, words).fail(one::newError);
            words.write();

            assertRecoveryFrom(one, fault, app);
            assertThat(handler.told()).allMatch(context -> context.taskId().equals(STRUCK));
        }
        assertThat((long) processedBeside.get()).isEqualTo(beside.count());
        finish();
    }

    /** No transaction is open yet, so the error concerns every task that waits for the call. */
    @ParameterizedTest(name = "{0}")
    @MethodSource
    void whileOpening(ErrorTableCase one) throws Exception {
        if (one.call() == LogCall.RESTORE) {
            harness.runToEnd(topology(), FAST);
            new StateDirectory(directory.resolve("app")).delete();
        }
        Fault fault = one.armForAnyWriter(log, words).always().fail(one::newError);
        try (StreamsApp app = application()) {
            app.setTransactionErrorHandler(context -> {
                fault.disarm();
                return handler.handle(context);
            });
            app.start();

            assertRecoveryFrom(one, fault, app);
        }
        finish();
    }

    private void assertRecoveryFrom(ErrorTableCase one, Fault fault, StreamsApp app) throws Exception {
        fault.awaitFired(AppHarness.LONG);
        if (one.newError() instanceof RebalanceInProgressException && one.call() != LogCall.COMMITTED_OFFSETS) {
            assertContinues(app);
            assertThat(handler.told())
                    .as("a commit is sent again after a rebalance")
                    .isEmpty();
            return;
        }
        await().pollInterval(Duration.ofMillis(1)).until(() -> !handler.told().isEmpty());
        one.assertReportedAs(handler.told().get(0));
        if (one.category() == ErrorCategory.INVALID_CONFIGURATION) {
            await().pollInterval(Duration.ofMillis(1)).until(app::state, StreamsApp.State.ERROR::equals);
            assertThat(app.failure().orElseThrow())
                    .hasMessageContaining(one.category().name());
        } else {
            assertContinues(app);
        }
    }

    private void assertContinues(StreamsApp app) throws InterruptedException {
        beside.write();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        assertThat(app.state()).isEqualTo(StreamsApp.State.RUNNING);
        words.assertOutputComplete();
    }

    private void finish() throws InterruptedException {
        words.writeDump();
        beside.writeDump();
        harness.runToEnd(topology(), FAST);
        words.assertExactlyOnce();
        beside.assertExactlyOnce();
    }

    private StreamsApp application() {
        StreamsApp app = new StreamsApp(topology(), harness.settings(FAST), new GroupCommitLog(log));
        app.setTransactionErrorHandler(handler);
        return app;
    }

    private Topology topology() {
        return beside.addTo(words.addTo(new Topology()))
                .addProcessor(
                        "watch",
                        () -> (Processor<String, String, Void, Void>) record -> processedBeside.incrementAndGet(),
                        beside.source());
    }
}
