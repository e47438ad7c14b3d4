package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.Topology;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.CallbackApp.UserCallback;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a user callback throws, the application keeps working or reports it, and {@code close()} returns. */
@Tag("slow")
final class ThrowingCallbacksTest {
    private static final String MESSAGE = "thrown by the callback";

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private final FaultyLog log = new FaultyLog();
    private final List<Throwable> handled = new CopyOnWriteArrayList<>();
    private final CountDownLatch thrown = new CountDownLatch(1);
    private AppHarness harness;

    static Stream<Arguments> cases() {
        return EnumSet.complementOf(EnumSet.of(UserCallback.STANDBY_LISTENER)).stream()
                .flatMap(callback -> Stream.of(Kind.values()).map(kind -> Arguments.of(callback, kind)));
    }

    @BeforeEach
    void open() {
        harness = new AppHarness(directory, log);
        List.of("in", "out", "global").forEach(topic -> harness.createTopic(topic, 1));
        harness.write("in", "a", "good", "b", "unreadable", "c", "unprocessable", "d", "unwritable");
        harness.write("global", "a", "good", "b", "unreadable");
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("cases")
    void callbackThatThrows_isReportedOrSurvived_andARestartLosesNothing(UserCallback callback, Kind kind)
            throws InterruptedException {
        if (callback == UserCallback.TRANSACTION_HANDLER || callback == UserCallback.ERROR_CLASSIFIER) {
            log.at(LogCall.COMMIT).ofWriter("app-0_0").fail(() -> new TransactionAbortableException("injected"));
        }
        StreamsApp app = throwingAt(callback, kind, harness);

        switch (outcome(callback, kind)) {
            case START_THROWS -> {
                assertThatThrownBy(app::start).hasStackTraceContaining(MESSAGE);
                assertFailed(app);
            }
            case FAILS -> {
                app.start();
                assertFailed(app);
                assertThat(handled).contains(app.failure().orElseThrow());
            }
            case CLOSE_FAILS -> {
                runAndClose(app);
                assertThat(app.failure().orElseThrow()).hasStackTraceContaining(MESSAGE);
            }
            case LOGGED -> {
                runAndClose(app);
                assertThat(app.failure()).isEmpty();
            }
        }

        assertThat(thrown.getCount()).isZero();
        if (callback.name().matches(".*_(HANDLER|CLASSIFIER)")) {
            assertThat(app.failure().orElseThrow()).hasMessageContaining(CallbackApp.class.getName() + "$$Lambda");
        }
        runAndClose(new CallbackApp(any -> {}).create(harness, needsRocksDb(callback)));
        assertThat(harness.read("out")).containsExactly("a=good@0");
    }

    /** Kafka's metrics registry logs the exceptions of a reporter, but lets errors pass. */
    private static Outcome outcome(UserCallback callback, Kind kind) {
        return switch (callback) {
            case ASSIGNOR_CONFIGURE -> Outcome.START_THROWS;
            case CLOSE, GLOBAL_CLOSE, STORE_CLOSE, ROCKSDB_CLOSE -> Outcome.CLOSE_FAILS;
            case STATE_LISTENER -> Outcome.LOGGED;
            // The listeners are proxies, which turn a checked exception into an unchecked one.
            case RESTORE_LISTENER -> kind == Kind.ERROR ? Outcome.FAILS : Outcome.LOGGED;
            case REPORTER_CHANGE -> kind == Kind.ERROR ? Outcome.START_THROWS : Outcome.LOGGED;
            case REPORTER_TASK_CHANGE -> kind == Kind.ERROR ? Outcome.FAILS : Outcome.LOGGED;
            case REPORTER_REMOVAL, REPORTER_CLOSE -> kind == Kind.ERROR ? Outcome.CLOSE_FAILS : Outcome.LOGGED;
            default -> Outcome.FAILS;
        };
    }

    @ParameterizedTest
    @EnumSource
    void uncaughtExceptionHandlerThatThrows_endsTheApplicationWithBothFailures(Kind kind) {
        StreamsApp app = throwingAt(UserCallback.PROCESS, kind, harness);
        app.setUncaughtExceptionHandler(failure -> undeclared(kind.create("thrown by the handler")));

        app.start();

        assertFailed(app);
        assertThat(app.failure().orElseThrow()).hasStackTraceContaining("thrown by the handler");
    }

    @Test
    void uncaughtExceptionHandlerThatRethrows_endsTheApplication() {
        StreamsApp app = throwingAt(UserCallback.PROCESS, Kind.UNCHECKED, harness);
        app.setUncaughtExceptionHandler(failure -> undeclared(failure));

        app.start();

        assertFailed(app);
    }

    @ParameterizedTest
    @EnumSource
    void standbyListenerThatThrows_failsAtMostItsOwnInstance(Kind kind) throws InterruptedException {
        try (SharedGroup group = new SharedGroup();
                AppHarness shared = new AppHarness(directory, group, harness.address());
                StreamsApp active = new CallbackApp(any -> {}).create(shared, false, "num.standby.replicas", "1")) {
            active.start();
            assertThat(active.awaitCaughtUp(AppHarness.LONG)).isTrue();
            StreamsApp standby = throwingAt(
                    UserCallback.STANDBY_LISTENER,
                    kind,
                    shared,
                    "state.dir",
                    directory.resolve("second").toString());

            standby.start();

            if (kind != Kind.ERROR) {
                assertThat(thrown.await(AppHarness.LONG.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                assertThat(standby.close(AppHarness.LONG)).isTrue();
                assertThat(standby.failure()).isEmpty();
            } else {
                assertFailed(standby);
                assertThat(handled).contains(standby.failure().orElseThrow());
            }
            assertThat(active.failure()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void assignorThatThrowsInALaterRebalanceOnKafka_failsTheApplication(Kind kind) throws InterruptedException {
        String id = "throwing-assignor-" + kind;
        AtomicBoolean armed = new AtomicBoolean();
        try (AppHarness kafka = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            kafka.createTopic(id, 1);
            Properties settings =
                    kafka.settings("application.id", id, "task.assignor.class", CallbackApp.Assignor.class.getName());
            settings.put(CallbackApp.HOOK_SETTING, hook(UserCallback.ASSIGNOR_RESULT, kind, armed));
            StreamsApp app = recordingFailures(kafka.app(new Topology().addSource("source", id), settings));
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();

            armed.set(true);
            app.addStreamThread();

            assertFailed(app);
            assertThat(handled).contains(app.failure().orElseThrow());
        }
    }

    static Stream<Arguments> interceptorCases() {
        return Stream.of("onConsume", "onSend", "onAcknowledgement")
                .flatMap(method -> Stream.of(Kind.values()).map(kind -> Arguments.of(method, kind)));
    }

    /** Kafka's clients log the exceptions of an interceptor, but let errors pass. */
    @Tag("broker")
    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("interceptorCases")
    void clientInterceptorThatThrows_isReportedOrSurvived_andARestartLosesNothing(String method, Kind kind)
            throws InterruptedException {
        String id = "throwing-" + method + "-" + kind;
        Topology copy = new Topology().addSource("source", id).addSink("sink", id + "-out", "source");
        try (AppHarness kafka = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            kafka.createTopic(id, 1);
            kafka.createTopic(id + "-out", 1);
            kafka.write(id, "a", "1");
            String client = method.equals("onConsume") ? "main.consumer." : "producer.";
            Properties settings =
                    kafka.settings("application.id", id, client + "interceptor.classes", Interceptor.class.getName());
            settings.put(client + CallbackApp.HOOK_SETTING, (Consumer<String>) called -> {
                if (called.equals(method)) {
                    thrown.countDown();
                    undeclared(kind.create(MESSAGE));
                }
            });
            if (kind == Kind.ERROR && method.equals("onAcknowledgement")) {
                // The error ends the producer, which the default handler would replace several times before it stops.
                settings.put("transaction.error.handler", (TransactionErrorHandler)
                        context -> TransactionErrorResponse.shutdownClient());
            }
            StreamsApp app = kafka.app(copy, settings);

            if (kind == Kind.ERROR) {
                app.start();
                assertThat(AppHarness.awaitFailure(app)).hasStackTraceContaining(MESSAGE);
                kafka.runToEnd(copy, "application.id", id);
            } else {
                runAndClose(app);
            }

            assertThat(thrown.getCount()).isZero();
            assertThat(kafka.read(id + "-out")).containsExactly("a=1@0");
        }
    }

    /** The callback throws from {@code start()} on: before that, the caller gets the exception. */
    private StreamsApp throwingAt(UserCallback callback, Kind kind, AppHarness on, String... settings) {
        AtomicBoolean armed = new AtomicBoolean();
        StreamsApp app = new CallbackApp(hook(callback, kind, armed)).create(on, needsRocksDb(callback), settings);
        armed.set(true);
        return recordingFailures(app);
    }

    private CallbackApp.Hook hook(UserCallback callback, Kind kind, AtomicBoolean armed) {
        return called -> {
            if (called == callback && armed.get()) {
                thrown.countDown();
                undeclared(kind.create(MESSAGE));
            }
        };
    }

    private StreamsApp recordingFailures(StreamsApp app) {
        app.setUncaughtExceptionHandler(failure -> {
            handled.add(failure);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        return app;
    }

    private static boolean needsRocksDb(UserCallback callback) {
        return callback == UserCallback.ROCKSDB_SET_CONFIG || callback == UserCallback.ROCKSDB_CLOSE;
    }

    private static void runAndClose(StreamsApp app) throws InterruptedException {
        app.start();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        assertThat(app.close(AppHarness.LONG)).isTrue();
    }

    private static void assertFailed(StreamsApp app) {
        await().atMost(AppHarness.LONG).pollInterval(Duration.ofMillis(2)).until(app::state, State.ERROR::equals);
        assertThat(app.failure().orElseThrow()).hasStackTraceContaining(MESSAGE);
        assertThat(app.close(AppHarness.LONG)).isTrue();
    }

    @SuppressWarnings("unchecked") // throws a checked exception as Kotlin and Scala do
    private static <E extends Throwable> StreamThreadExceptionResponse undeclared(Throwable failure) throws E {
        throw (E) failure;
    }

    enum Kind {
        UNCHECKED,
        CHECKED,
        ERROR;

        Throwable create(String message) {
            return switch (this) {
                case UNCHECKED -> new IllegalStateException(message);
                case CHECKED -> new IOException(message);
                case ERROR -> new Error(message);
            };
        }
    }

    private enum Outcome {
        START_THROWS,
        FAILS,
        CLOSE_FAILS,
        LOGGED
    }

    public static final class Interceptor
            implements ProducerInterceptor<byte[], byte[]>, ConsumerInterceptor<byte[], byte[]> {
        private Consumer<String> hook;

        @Override
        @SuppressWarnings("unchecked") // set by the test
        public void configure(Map<String, ?> settings) {
            hook = (Consumer<String>) settings.get(CallbackApp.HOOK_SETTING);
        }

        @Override
        public ConsumerRecords<byte[], byte[]> onConsume(ConsumerRecords<byte[], byte[]> records) {
            hook.accept("onConsume");
            return records;
        }

        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            hook.accept("onSend");
            return record;
        }

        @Override
        public void onAcknowledgement(RecordMetadata metadata, Exception error) {
            hook.accept("onAcknowledgement");
        }

        @Override
        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}

        @Override
        public void close() {}
    }
}
