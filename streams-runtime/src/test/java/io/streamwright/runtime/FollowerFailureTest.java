package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.Consumed;
import io.streamwright.processor.StandbyUpdateListener;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.Stores;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever user code throws while stores are restored or followed reaches the handler and the application's state. */
@Tag("broker")
final class FollowerFailureTest extends RestoreFixture {
    private final List<Throwable> handled = new CopyOnWriteArrayList<>();

    static List<Throwable> throwables() {
        return List.of(new IllegalStateException("unchecked"), new IOException("checked"), new Error("error"));
    }

    static List<Throwable> fatalInListeners() {
        return List.of(new IOException("checked"), new Error("error"));
    }

    static Stream<Arguments> restoreCallbacks() {
        return Stream.of("onRestoreStart", "onBatchRestored", "onRestoreEnd")
                .flatMap(method -> fatalInListeners().stream().map(thrown -> Arguments.of(method, thrown)));
    }

    @ParameterizedTest
    @MethodSource("restoreCallbacks")
    void restoreListenerThrows_applicationFails(String method, Throwable thrown) throws InterruptedException {
        connect("memory:" + id);
        writeOnes(3);
        run(sum(), "first");

        for (Topology topology : List.of(sum(), globalTable(input))) {
            StreamsApp app = app(topology, "second");
            app.setGlobalStateRestoreListener(new ThrowingListener(method::equals, thrown));
            assertFails(app, thrown);
        }
    }

    @Test
    void restoreListenerThrowsARuntimeException_restorationContinues() throws InterruptedException {
        connect("memory:" + id);
        writeOnes(3);
        run(sum(), "first");

        try (StreamsApp app = app(sum(), "second")) {
            app.setGlobalStateRestoreListener(
                    new ThrowingListener(method -> true, new IllegalStateException("always")));
            app.start();

            assertThat(rows(app, STORE)).isEqualTo(Map.of("a", "3"));
        }
    }

    @Test
    void restoreListenerThrowsAndHandlerRetries_storeIsComplete() throws InterruptedException {
        connect("memory:" + id);
        writeOnes(3);
        run(sum(), "first");
        writeOnes(1);

        try (StreamsApp app = app(sum(), "second")) {
            app.setGlobalStateRestoreListener(new ThrowingListener(method -> true, new Error("always")));
            start(app, StreamThreadExceptionResponse.REPLACE_THREAD);

            assertThat(rows(app, STORE)).isEqualTo(Map.of("a", "4"));
            assertThat(handled).hasSize(3);
        }
    }

    @ParameterizedTest
    @MethodSource("throwables")
    void globalProcessorOrExtractorThrows_applicationFails(Throwable thrown) {
        connect("memory:" + id);
        writeOnes(1);

        for (String failing : List.of("init", "process", "extract")) {
            Consumer<String> call = name -> {
                if (name.equals(failing)) {
                    throwUndeclared(thrown);
                }
            };
            StreamsBuilder builder = new StreamsBuilder();
            builder.addGlobalStore(
                    Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(STORE), Serdes.String(), Serdes.String()),
                    input,
                    Consumed.with(Serdes.String(), Serdes.String()).withTimestampExtractor((record, time) -> {
                        call.accept("extract");
                        return 0;
                    }),
                    () -> new Processor<String, String, Void, Void>() {
                        @Override
                        public void init(ProcessorContext<Void, Void> context) {
                            call.accept("init");
                        }

                        @Override
                        public void process(Record<String, String> record) {
                            call.accept("process");
                        }
                    });
            assertFails(app(builder.build(), "disk"), thrown);
        }
    }

    @Test
    void standbyListenerThrows_applicationFails() throws InterruptedException {
        connect(LogKind.KAFKA);
        writeOnes(1);
        String[] settings = {
            "num.standby.replicas", "1", "acceptable.recovery.lag", "0", "consumer.heartbeat.interval.ms", "100"
        };
        try (StreamsApp active = app(sum(), "active", settings)) {
            active.start();
            awaitCaughtUp(active);

            for (Throwable thrown : fatalInListeners()) {
                StreamsApp standby = app(sum(), thrown.getMessage(), settings);
                standby.setStandbyUpdateListener(new ThrowingListener(method -> true, thrown));
                assertFails(standby, thrown);
            }
        }
    }

    private void assertFails(StreamsApp app, Throwable thrown) {
        handled.clear();
        start(app, StreamThreadExceptionResponse.SHUTDOWN_CLIENT);

        Throwable failure = AppHarness.awaitFailure(app);

        assertThat(Throwables.getRootCause(failure)).isSameAs(thrown);
        assertThat(handled).containsExactly(failure);
        assertThat(app.close(AppHarness.LONG)).isTrue();
    }

    private void start(StreamsApp app, StreamThreadExceptionResponse response) {
        app.setUncaughtExceptionHandler(failure -> {
            handled.add(failure);
            return response;
        });
        app.start();
    }

    @SuppressWarnings("unchecked") // as Kotlin, Scala and Lombok do
    private static <T extends Throwable> void throwUndeclared(Throwable thrown) throws T {
        throw (T) thrown;
    }

    private record ThrowingListener(Predicate<String> failsIn, Throwable thrown)
            implements StateRestoreListener, StandbyUpdateListener {
        private void call(String method) {
            if (failsIn.test(method)) {
                throwUndeclared(thrown);
            }
        }

        @Override
        public void onRestoreStart(TopicPartition partition, String store, long start, long end) {
            call("onRestoreStart");
        }

        @Override
        public void onBatchRestored(TopicPartition partition, String store, long offset, long count) {
            call("onBatchRestored");
        }

        @Override
        public void onRestoreEnd(TopicPartition partition, String store, long count) {
            call("onRestoreEnd");
        }

        @Override
        public void onUpdateStart(TopicPartition partition, String store, long start) {
            call("onUpdateStart");
        }

        @Override
        public void onBatchLoaded(
                TopicPartition partition, String store, TaskId task, long offset, long count, long end) {
            call("onBatchLoaded");
        }

        @Override
        public void onUpdateSuspended(
                TopicPartition partition, String store, long offset, long end, SuspendReason reason) {
            call("onUpdateSuspended");
        }
    }
}
