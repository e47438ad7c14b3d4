package io.streamwright.runtime;

import static com.google.common.collect.Iterables.getOnlyElement;
import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Longs;
import io.streamwright.AutoOffsetReset;
import io.streamwright.StreamsBuilder;
import io.streamwright.TaskMetadata;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.MissingSourceTopicException;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.query.StateQueryResult;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.state.Stores;
import io.streamwright.testing.KafkaNames;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a program for Kafka Streams expects of the start, and of adding and removing threads. */
@KafkaNames.Replacement
final class LifeCycleAfterSwapTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<State> states = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"SHUTDOWN_CLIENT", "REPLACE_THREAD"})
    void globalStoreCannotBeLoaded_startThrows(String response, @TempDir Path directory) {
        builder.globalTable("names", Consumed.with(Serdes.String(), Serdes.Long()));
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            harness.createTopic("names", 1);
            harness.write("names", "key", "no long");
            app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.valueOf(response));

            assertThatThrownBy(app::start)
                    .isInstanceOf(StreamsException.class)
                    .hasRootCauseInstanceOf(SerializationException.class);

            await().atMost(LONG).until(app::state, State.ERROR::equals);
        }
    }

    @Test
    void globalTopicIsMissing_startThrows(@TempDir Path directory) {
        builder.globalTable("names");
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            assertThatThrownBy(app::start).isInstanceOf(StreamsException.class).hasMessageContaining("names");

            await().atMost(LONG).until(app::state, State.ERROR::equals);
        }
    }

    @Test
    void topicOfATaskIsMissingBesideAGlobalStore_onlyTheHandlerIsTold(@TempDir Path directory) {
        builder.globalTable("names");
        try (var harness = new AppHarness(directory);
                StreamsApp app = copying(harness)) {
            harness.createTopic("names", 1);

            app.start();

            assertThat(AppHarness.awaitFailure(app)).isInstanceOf(MissingSourceTopicException.class);
        }
    }

    @Test
    void queryBeforeTheFirstAssignment_hasNoResults(@TempDir Path directory) {
        builder.table("rows", Materialized.as("rows"));
        List<StateQueryResult<Object>> results = new CopyOnWriteArrayList<>();
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            harness.createTopic("rows", 1);
            app.setStateListener((next, old) -> {
                if (old == State.CREATED) {
                    results.add(app.query(StateQueryRequest.inStore("rows").withQuery(KeyQuery.withKey("key"))));
                }
            });

            app.start();

            assertThat(results)
                    .singleElement()
                    .satisfies(
                            result -> assertThat(result.getPartitionResults()).isEmpty());
        }
    }

    @Test
    void noOffsetAndResetPolicyNone_handlerGetsTheConsumersException(@TempDir Path directory) {
        builder.stream("in", Consumed.with(AutoOffsetReset.none())).to("out");
        var uncaught = new CompletableFuture<Throwable>();
        try (AppHarness harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            app.setUncaughtExceptionHandler(failure -> {
                uncaught.complete(failure);
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });

            app.start();

            await().atMost(LONG).until(uncaught::isDone);
            assertThat(uncaught.join())
                    .isExactlyInstanceOf(StreamsException.class)
                    .hasCauseExactlyInstanceOf(NoOffsetForPartitionException.class);
        }
    }

    @Test
    void threadWithoutTasksIsAddedAndRemoved_listenerHearsOfTwoRebalances(@TempDir Path directory) {
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            app.setStateListener((next, old) -> states.add(next));
            app.start();
            awaitRebalances(1);

            assertThat(app.addStreamThread()).isPresent();
            awaitRebalances(2);

            assertThat(app.removeStreamThread()).isPresent();
            awaitRebalances(3);
        }
    }

    @Test
    void beforeTheStart_threadsAreListedAndCounted(@TempDir Path directory) {
        builder.stream("in").to("out");
        try (AppHarness harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings("num.stream.threads", "2"))) {
            assertThat(app.metadataForLocalThreads())
                    .extracting(thread -> thread.threadName() + " " + thread.threadState())
                    .containsExactlyInAnyOrder("app-worker-1 CREATED", "app-worker-2 CREATED");
            assertThat(metrics(app, "alive-stream-threads"))
                    .extracting(Metric::metricValue)
                    .containsExactly(2);
        }
    }

    @Test
    void afterTheClose_metricsAreGone(@TempDir Path directory) {
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            app.start();

            assertThat(app.close(LONG)).isTrue();

            assertThat(app.metrics()).isEmpty();
        }
    }

    @Test
    void lagSelectedByName_hasAClientIdLikeThatOfAConsumer(@TempDir Path directory) {
        builder.stream("in").to("out");
        try (AppHarness harness = withInput(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings("client.id", "till"))) {
            app.start();

            await().atMost(LONG).until(() -> !metrics(app, "records-lag").isEmpty());

            assertThat(Map.copyOf(
                            metrics(app, "records-lag").get(0).metricName().tags()))
                    .isEqualTo(Map.of("thread-id", "till-worker-1", "task-id", "0_0", "client-id", "till"));
        }
    }

    private static List<? extends Metric> metrics(StreamsApp app, String name) {
        return app.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .toList();
    }

    @Test
    void taskMetadataIsKept_followsTheCommits(@TempDir Path directory) throws InterruptedException {
        var input = new TopicPartition("in", 0);
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            TaskMetadata task =
                    getOnlyElement(getOnlyElement(app.metadataForLocalThreads()).activeTasks());
            assertThat(task.committedOffsets()).isEqualTo(Map.of(input, -1L));

            harness.write("in", "key", "value");

            await().atMost(LONG).until(() -> task.committedOffsets().get(input) > 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', ERROR", "false, ERROR", "true, RUNNING"})
    void globalProcessorFails_handlersContinueOnlyIfEnabled(String enabled, String state, @TempDir Path directory) {
        var processed = new CopyOnWriteArrayList<String>();
        builder.addGlobalStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("names"), Serdes.String(), Serdes.String()),
                "names",
                Consumed.with(Serdes.String(), Serdes.String()),
                () -> record -> processed.add(String.valueOf(Integer.parseInt(record.value()))));
        builder.stream("in").to("out");
        try (AppHarness harness = withInput(directory)) {
            harness.createTopic("names", 1);
            Properties settings = harness.settings(
                    "processing.exception.handler", LogAndContinueProcessingExceptionHandler.class.getName());
            if (!enabled.isEmpty()) {
                settings.put("processing.exception.handler.global.enabled", enabled);
            }
            try (StreamsApp app = harness.app(builder.build(), settings)) {
                app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
                app.start();
                await().atMost(LONG).until(app::state, State.RUNNING::equals);

                harness.write("names", "a", "no number", "b", "1");

                await().atMost(LONG).until(() -> !processed.isEmpty() || app.state() == State.ERROR);
                assertThat(app.state()).hasToString(state);
            }
        }
    }

    @Test
    void defaultExtractorKnowsOnlyTheStream_globalTableHasItsRows(@TempDir Path directory) throws InterruptedException {
        builder.<String, String>stream("in")
                .leftJoin(builder.globalTable("names"), (key, value) -> key, (value, name) -> value + " " + name)
                .to("out");
        try (AppHarness harness = withInput(directory)) {
            harness.createTopic("names", 1);
            harness.write("names", "a", "Ann");
            harness.write("in", "a", "17");

            harness.runToEnd(builder.build(), "default.timestamp.extractor", ValueAsTime.class.getName());

            assertThat(harness.read("out")).containsExactly("a=17 Ann@17");
        }
    }

    public static final class ValueAsTime implements TimestampExtractor {
        @Override
        public long extract(ConsumerRecord<Object, Object> record, long partitionTime) {
            return Objects.requireNonNullElse(Longs.tryParse(String.valueOf(record.value())), -1L);
        }
    }

    @Test
    @Tag("broker")
    @LongRuns.Only // the copy of the library starts a broker of its own
    void inputTopicIsDeletedOnKafka_applicationFails(@TempDir Path directory) {
        String id = "deleted-input";
        builder.stream(id).foreach((key, value) -> {});
        try (var harness = new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address());
                StreamsApp app = harness.app(
                        builder.build(), harness.settings("application.id", id, "metadata.max.age.ms", "200"))) {
            harness.createTopic(id, 1);
            app.start();
            SharedTasksFixture.awaitShare(app, 1);

            harness.log().topics().delete(id);

            assertThat(AppHarness.awaitFailure(app))
                    .isInstanceOf(MissingSourceTopicException.class)
                    .hasMessageContaining(id);
        }
    }

    private void awaitRebalances(int count) {
        await().atMost(LONG).until(states::size, size -> size == 2 * count);
        assertThat(states).endsWith(State.REBALANCING, State.RUNNING);
    }

    @Test
    void lastThreadIsRemoved_processingWaitsForANewOne(@TempDir Path directory) throws InterruptedException {
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            harness.write("in", "first", "1");
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();

            assertThat(app.removeStreamThread()).contains("app-worker-1");
            assertThat(app.removeStreamThread()).isEmpty();
            assertThat(app.metadataForLocalThreads()).isEmpty();
            assertThat(app.state()).isEqualTo(State.RUNNING);

            harness.write("in", "second", "2");
            assertThat(app.addStreamThread()).isPresent();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            assertThat(harness.read("out")).containsExactly("first=1@0", "second=2@0");

            assertThat(app.removeStreamThread()).isPresent();
            assertThat(app.close(LONG)).isTrue();
            assertThat(app.state()).isEqualTo(State.NOT_RUNNING);
        }
    }

    @Test
    void lastThreadIsRemovedDuringTheStart_noneRuns(@TempDir Path directory) {
        try (AppHarness harness = withInput(directory);
                StreamsApp app = copying(harness)) {
            app.setStateListener((next, old) -> {
                if (old == State.CREATED) {
                    app.removeStreamThread();
                }
            });

            app.start();

            await().atMost(LONG).until(app::state, State.RUNNING::equals);
            assertThat(app.metadataForLocalThreads()).isEmpty();
            assertThat(app.close(LONG)).isTrue();
        }
    }

    @Test
    @Tag("broker")
    @LongRuns.Only // the copy of the library starts a broker of its own
    void lastThreadIsRemovedOnKafka_anotherInstanceHasTheTasksUntilOneIsAdded(@TempDir Path directory) {
        String id = "last-thread";
        builder.stream(id).foreach((key, value) -> {});
        try (var harness = new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address());
                StreamsApp first = member(harness, id, directory.resolve("first"));
                StreamsApp second = member(harness, id, directory.resolve("second"))) {
            harness.createTopic(id, 2);
            first.start();
            second.start();
            SharedTasksFixture.awaitShare(first, 1);
            SharedTasksFixture.awaitShare(second, 1);

            assertThat(first.removeStreamThread()).isPresent();
            SharedTasksFixture.awaitShare(second, 2);
            SharedTasksFixture.awaitShare(first, 0);

            assertThat(first.addStreamThread()).isPresent();
            SharedTasksFixture.awaitShare(first, 1);
        }
    }

    private StreamsApp member(AppHarness harness, String id, Path state) {
        return harness.app(
                builder.build(),
                harness.settings("application.id", id, "state.dir", state.toString(), "heartbeat.interval.ms", "300"));
    }

    private StreamsApp copying(AppHarness harness) {
        builder.stream("in").to("out");
        return harness.app(builder.build(), harness.settings());
    }

    private static AppHarness withInput(Path directory) {
        var harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        return harness;
    }
}
