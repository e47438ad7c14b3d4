package io.streamwright.savepoint;

import static com.google.common.base.Preconditions.checkState;
import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.Requests;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.runtime.Wait;
import io.streamwright.testing.LongRuns;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class LiveSavepointTest {
    private static final SavedStore<String, String> ROWS = new SavedStore<>("rows", Serdes.String(), Serdes.String());

    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<String> progress = new ArrayList<>();
    private Path directory;
    private AppHarness harness;
    private Properties settings;
    private int written;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path temporary) {
        directory = temporary;
        harness = new AppHarness(directory.resolve("state"));
        List.of("in", "out", "dead").forEach(topic -> harness.createTopic(topic, 2));
        settings = harness.settings();
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void applicationCommitsBetweenAllLookups_pausesItAndRestoresExactly() throws InterruptedException {
        Topology topology = counts();
        Savepoint savepoint;
        try (StreamsApp app = start(topology)) {
            savepoint = tool((method, arguments, call) -> keepBusy(app, method, call))
                    .create(directory.resolve("saved"));
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }
        Savepoints.of(settings).restore(savepoint, RestoreOptions.defaults().overwriting());
        harness.write("in", "last", "x");
        harness.runToEnd(topology);

        assertThat(progress).anyMatch(line -> line.startsWith("paused the application"));
        assertThat(harness.read("out")).last().asString().startsWith("x=" + (written + 1) + "@");
    }

    @Test
    @LongRuns.Only
    void commitsOutlastOneRequest_aRenewedPauseFindsTheCut() throws InterruptedException {
        try (StreamsApp app = start(counts())) {
            Stopwatch pause = Stopwatch.createStarted();
            Savepoints tool = tool((method, arguments, call) -> {
                if (!isPaused(app)) {
                    pause.reset().start();
                }
                if (method.equals("committedOffsets") && pause.elapsed().toMillis() < Requests.PAUSE_MS + 500) {
                    throw new UnstableOffsetCommitException("the last commit is slow");
                }
                return call.get();
            });

            assertThat(tool.create(directory.resolve("saved")).storeNames()).isNotEmpty();
        }
    }

    @Test
    void commandIsFencedInThePause_leavesNoSavepointAndThePauseEnds() throws InterruptedException {
        try (StreamsApp app = start(counts())) {
            Savepoints tool = tool((method, arguments, call) -> {
                if (isPaused(app)) {
                    harness.log()
                            .openWriter(new WriterOptions("app-reset", LONG, LONG))
                            .close();
                }
                return keepBusy(app, method, call);
            });
            assertThatThrownBy(() -> tool.create(directory.resolve("saved"))).hasMessageContaining("another command");

            harness.write("in", "last", "x");
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }
        assertThat(directory.toFile().list()).containsExactly("state");
    }

    private Topology counts() {
        builder.<String, String>stream("in")
                .groupBy((key, value) -> value)
                .count()
                .toStream()
                .mapValues(count -> count.toString())
                .to("out");
        return builder.build();
    }

    private Object keepBusy(StreamsApp app, String method, Supplier<Object> call) {
        if (method.equals("committedOffsets")) {
            harness.write("in", "key" + written++, "x");
            await().atMost(LONG)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> isPaused(app) || app.awaitCaughtUp(Duration.ofMillis(50)));
        }
        return call.get();
    }

    private static boolean isPaused(StreamsApp app) {
        return app.status().tasks().stream().anyMatch(task -> task.waitingFor().kind() == Wait.Kind.PAUSED);
    }

    @Test
    void recordsOfOneRunFailBeforeAndAfterTheCut_restoreMakesOnlyTheLaterOneVoid() throws InterruptedException {
        builder.<String, String>stream("in").repartition().foreach((key, value) -> checkState(value.isEmpty()));
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        harness.write("in", "ann", "before");
        Savepoint savepoint;
        try (StreamsApp app = start(builder.build())) {
            savepoint = Savepoints.of(harness.settings()).create(directory.resolve("saved"));
            harness.write("in", "ann", "after");
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }
        Savepoints.of(settings).restore(savepoint, RestoreOptions.defaults().overwriting());

        List<Status> statuses = new ArrayList<>();
        DeadLetterQueue.of(settings).forEach(deadLetter -> statuses.add(deadLetter.status()));
        assertThat(statuses).containsExactly(Status.WAITING, Status.VOID);
    }

    @Test
    void tombstoneExpiresBeforeItIsCopied_rowIsNotSaved() throws InterruptedException {
        builder.<String, String>stream("in").toTable(Materialized.as("rows"));
        harness.write("in", "ann", "1", "bob", "2");
        try (StreamsApp app = start(builder.build())) {
            var isDeleted = new AtomicBoolean();
            Predicate<LogRecord> isAnn = record -> Arrays.equals(record.key(), "ann".getBytes(StandardCharsets.UTF_8));
            UnaryOperator<List<FetchedRecords>> compacting = polled -> {
                if (isDeleted.get()) {
                    return Lists.transform(
                            polled,
                            each -> new FetchedRecords(
                                    each.partition(),
                                    each.records().stream()
                                            .filter(isAnn.negate())
                                            .toList(),
                                    each.nextOffset()));
                }
                if (polled.stream().anyMatch(each -> each.records().stream().anyMatch(isAnn))) {
                    harness.write("in", "ann", null);
                    await().atMost(LONG).until(() -> app.awaitCaughtUp(LONG));
                    isDeleted.set(true);
                }
                return polled;
            };
            Savepoint savepoint = tool(
                            (method, arguments, call) -> switch (method) {
                                case "tombstoneHorizons" -> Map.of();
                                case "tombstoneRetentionMs" -> OptionalLong.of(0);
                                default -> call.get();
                            },
                            compacting)
                    .create(directory.resolve("saved"));

            assertThat(savepoint.get(ROWS, "ann")).isEmpty();
            assertThat(savepoint.get(ROWS, "bob")).hasSize(1);
        }
    }

    private Savepoints tool(Proxies.Interceptor lookups) {
        return tool(lookups, polled -> polled);
    }

    private Savepoints tool(Proxies.Interceptor lookups, UnaryOperator<List<FetchedRecords>> polls) {
        LogProvider provider = Proxies.mapping(
                LogProvider.class,
                LogProviders.installed(),
                "open",
                (EngineLog log) -> Proxies.around(EngineLog.class, log, (method, arguments, call) -> switch (method) {
                    case "topics" -> Proxies.around(LogAdmin.class, log.topics(), lookups);
                    case "openReader" -> Proxies.mapping(LogReader.class, (LogReader) call.get(), "poll", polls);
                    default -> call.get();
                }));
        return Savepoints.of(settings, provider).withProgress(progress::add);
    }

    private StreamsApp start(Topology topology) throws InterruptedException {
        StreamsApp app = harness.app(topology, settings);
        app.start();
        assertThat(app.awaitCaughtUp(LONG)).isTrue();
        return app;
    }
}
