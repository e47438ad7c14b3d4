package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.log.client.LogErrors;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.QuickShare;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects each exception of the KIP-1050 table, at each log call that can throw it, into one of two tasks on a worker.
 * Checks the category, the engine's recovery, the output and the store, and that the other task is not interrupted.
 */
class ErrorTableWalkTest {
    private static final TaskId STRUCK = new TaskId(0, 0);
    private static final TaskId OTHER = new TaskId(1, 0);
    private static final String[] FAST = {"commit.interval.ms", "5", "retry.backoff.ms", "1"};

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private final FaultyLog log = new FaultyLog();
    private final RecordingErrorHandler handler = new RecordingErrorHandler();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final WatchedTask struck = new WatchedTask(log, "app-" + STRUCK);
    private final WatchedTask other = new WatchedTask(log, "app-" + OTHER);
    private AppHarness harness;
    private CountedWords words;
    private CountedWords beside;

    @BeforeEach
    void openLog() {
        harness = new AppHarness(directory);
        words = new CountedWords(harness, "in", 1);
        beside = new CountedWords(harness, "other", 1);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    static Stream<ErrorTableCase> whileWriting(TestInfo test) {
        return selected(test, ErrorTableCases.whileWriting());
    }

    static Stream<ErrorTableCase> whileAborting(TestInfo test) {
        return selected(test, ErrorTableCases.whileAborting());
    }

    static Stream<ErrorTableCase> whileACommitIsOverlapped(TestInfo test) {
        return Stream.concat(whileWriting(test), whileAborting(test));
    }

    static Stream<ErrorTableCase> whileOpening(TestInfo test) {
        return selected(test, ErrorTableCases.whileOpening());
    }

    /** Takes the first exception of each category at each call, or for the slow subclass a share of the others. */
    private static Stream<ErrorTableCase> selected(TestInfo test, Stream<ErrorTableCase> cases) {
        Set<List<?>> seen = new HashSet<>();
        Map<Boolean, List<ErrorTableCase>> isFirst = cases.collect(
                Collectors.partitioningBy(one -> seen.add(List.of(one.category(), one.call(), one.tookEffect()))));
        assertThat(seen).isNotEmpty();
        return test.getTags().contains("slow")
                ? QuickShare.of(isFirst.get(false).stream(), 0, 16)
                : isFirst.get(true).stream();
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource
    void whileWriting(ErrorTableCase one) throws Exception {
        strikeWithinAnApplication(one);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource
    void whileAborting(ErrorTableCase one) throws Exception {
        strikeWithinAnApplication(one);
    }

    /** The error hits a commit with a second transaction behind it, or that transaction when it reaches the log. */
    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource
    void whileACommitIsOverlapped(ErrorTableCase one) {
        Properties evicting = harness.settings(FAST);
        evicting.put("state.memory.max.bytes", "1");
        try (var app = new ManualCommitApp(words.addTo(new Topology()), evicting, log.wrap(harness.log()))) {
            // given
            words.write();
            app.processAndStartCommit();
            words.write();
            app.run();
            assertThat(app.processed()).isEqualTo(words.count());
            assertThat(struck.committed()).isZero();
            // when
            if (one.call() == LogCall.ABORT) {
                log.at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("so that it aborts"));
            }
            Fault fault = one.arm(log, "app-" + STRUCK, words);
            app.finish();
            // then
            assertThat(fault.fired()).isEqualTo(1);
            Map<ErrorCategory, Long> errors = app.task().status().transactions().errors();
            assertThat(errors.containsKey(one.reportedCategory())).isEqualTo(!one.isHiddenFromTheTask());
            if (one.category() == ErrorCategory.INVALID_CONFIGURATION) {
                assertThat(app.stepped().takeFailure().orElseThrow())
                        .hasMessageContaining(one.category().name());
                words.assertNothingTwice();
                app.stepped().resume();
            } else {
                int errorCount =
                        errors.values().stream().mapToInt(Long::intValue).sum();
                assertThat(new Seen(struck.aborts(), struck.openings() - 1, errorCount))
                        .isEqualTo(Seen.of(one));
            }
            words.writeDump();
            app.finish();
            assertThat(app.stepped().takeFailure()).isEmpty();
        }
        words.assertExactlyOnce();
    }

    private void strikeWithinAnApplication(ErrorTableCase one) throws Exception {
        // given both tasks have committed before
        writeBoth();
        StreamsApp app = application();
        app.start();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        // when
        if (one.call() == LogCall.ABORT) {
            log.at(LogCall.COMMIT)
                    .ofWriter("app-" + STRUCK)
                    .fail(() -> new TransactionAbortableException("so that it aborts"));
        }
        Fault fault = one.arm(log, "app-" + STRUCK, words);
        writeBoth();
        goOnOrStop(app, one, fault);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource
    void whileOpening(ErrorTableCase one) throws Exception {
        // given a task whose store has to be restored
        writeBoth();
        harness.runToEnd(topology(), FAST);
        new StateDirectory(directory.resolve("app"))
                .delete(); // of both, so that the one is restored while the other is struck
        writeBoth();
        // when
        Fault fault = one.arm(log, "app-" + STRUCK, words);
        StreamsApp app = application();
        app.start();
        goOnOrStop(app, one, fault);
    }

    private void goOnOrStop(StreamsApp app, ErrorTableCase one, Fault fault) throws Exception {
        if (one.category() == ErrorCategory.INVALID_CONFIGURATION) {
            assertThat(stopped.await(AppHarness.LONG.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(fault.fired()).isEqualTo(1);
            assertStopped(app, one);
            words.write();
            beside.write();
            words.writeDump();
            beside.writeDump();
            harness.runToEnd(topology(), FAST);
        } else {
            try (app) {
                fault.awaitFired(AppHarness.LONG);
                int before = other.committed();
                beside.write();
                other.awaitCommitted(before + 1);
                words.write();
                words.writeDump();
                beside.writeDump();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                assertThat(fault.fired()).isEqualTo(1);
                assertThat(app.state()).isEqualTo(State.RUNNING);
            }
            assertWentOn(one);
        }
        words.assertExactlyOnce();
        beside.assertExactlyOnce();
    }

    private void assertWentOn(ErrorTableCase one) throws ClassNotFoundException {
        assertTold(one);
        Seen expected = Seen.of(one);
        assertThat(new Seen(
                        struck.aborts(), struck.openings() - 1, handler.told().size()))
                .isEqualTo(expected);
        assertThat(failures).isEmpty();
        assertNotInterrupted();
        assertThat(other.openings()).isEqualTo(1);
    }

    private void assertStopped(StreamsApp app, ErrorTableCase one) throws ClassNotFoundException {
        assertTold(one);
        assertThat(app.state()).isEqualTo(State.ERROR);
        assertThat(failures).containsExactly(app.failure().orElseThrow());
        assertThat(failures.get(0))
                .hasMessageContaining("task " + STRUCK)
                .hasMessageContaining("app-" + STRUCK)
                .hasMessageContaining(one.category().name())
                .hasMessageContaining(
                        handler.told().get(handler.told().size() - 1).cause().toString());
        assertThat(struck.openings()).isEqualTo(1);
        assertThat(other.openings()).isLessThanOrEqualTo(1);
        assertNotInterrupted();
        words.assertNothingTwice();
        beside.assertNothingTwice();
    }

    private void assertTold(ErrorTableCase one) throws ClassNotFoundException {
        List<TransactionErrorContext> told = handler.told();
        assertThat(told).allSatisfy(context -> assertThat(context.taskId()).isEqualTo(STRUCK));
        if (!one.isHiddenFromTheTask()) {
            one.assertReportedAs(told.get(0));
        }
    }

    /** The other task aborted nothing: each of its transactions committed at the first attempt. */
    private void assertNotInterrupted() {
        assertThat(other.aborts()).isZero();
        assertThat(other.commits()).isEqualTo(other.begins());
        assertThat(other.committed()).isEqualTo(other.begins());
    }

    private void writeBoth() {
        beside.write();
        words.write();
    }

    private StreamsApp application() {
        StreamsApp app = new StreamsApp(topology(), harness.settings(FAST), log);
        app.setTransactionErrorHandler(handler);
        app.setUncaughtExceptionHandler(failure -> {
            failures.add(failure);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        app.setStateListener((state, before) -> {
            if (state.hasCompletedShutdown()) {
                stopped.countDown();
            }
        });
        return app;
    }

    private Topology topology() {
        return beside.addTo(words.addTo(new Topology()));
    }

    /**
     * The engine's recovery from an error.
     *
     * @param aborts abort requests of the task
     * @param reopenings times that it reopened its transactional id
     * @param errors calls of its handler
     */
    private record Seen(int aborts, int reopenings, int errors) {

        private static final Seen SAME_CALL_AGAIN = new Seen(0, 0, 1);
        private static final Seen ABORT_AND_REWIND = new Seen(1, 0, 1);
        private static final Seen REOPENING = new Seen(0, 1, 1);

        static Seen of(ErrorTableCase one) {
            if (one.isHiddenFromTheTask()) {
                return new Seen(one.call() == LogCall.COMMITTED_OFFSETS ? 0 : 1, 0, 0);
            }
            return switch (one.call()) {
                case OPEN_WRITER -> REOPENING; // is the same call again
                case COMMITTED_OFFSETS, RESTORE -> isRecoverable(one) ? REOPENING : SAME_CALL_AGAIN;
                case BEGIN -> isRecoverable(one) ? REOPENING : SAME_CALL_AGAIN; // there is nothing to abort yet
                case APPEND, ADD_OFFSETS -> ofWrite(one);
                case COMMIT -> ofCommit(one);
                // A retry finds that the outcome is unknown, which is a second error.
                case ABORT -> new Seen(1, 1, isRecoverable(one) ? 1 : 2);
                default -> throw new IllegalArgumentException("not a call of a transaction: " + one);
            };
        }

        private static Seen ofWrite(ErrorTableCase one) {
            RuntimeException error = one.newError();
            if (one.call() == LogCall.APPEND && one.isOfOneRecord()) {
                return new Seen(0, 0, 1); // the task rewinds before it has sent anything
            }
            if (LogErrors.isFenced(error)
                    || error instanceof CommitFailedException
                    || error instanceof FencedInstanceIdException) {
                return REOPENING;
            }
            return isRecoverable(one) ? new Seen(1, 1, 1) : ABORT_AND_REWIND;
        }

        private static Seen ofCommit(ErrorTableCase one) {
            if (isRecoverable(one)) {
                return REOPENING;
            }
            if (one.tookEffect()) {
                // the writer knows itself that it can neither commit again nor abort, and asks the log for neither
                return new Seen(0, 1, 2);
            }
            return one.category() == ErrorCategory.ABORTABLE ? ABORT_AND_REWIND : SAME_CALL_AGAIN;
        }

        private static boolean isRecoverable(ErrorTableCase one) {
            return one.reportedCategory() == ErrorCategory.APPLICATION_RECOVERABLE;
        }
    }
}
