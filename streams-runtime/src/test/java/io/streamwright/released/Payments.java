package io.streamwright.released;

import static io.streamwright.released.ReleasedTopology.STRING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.runtime.Wait;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An open embedded log with applications that sum up payments behind a repartition. The amounts are powers of ten, so each
 * digit of a sum shows how often one payment was counted.
 */
final class Payments implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(1);

    private static final long TIMESTAMP = 1_700_000_400_000L;

    private final Path directory;
    private final LogClient log;

    private Payments(Path directory) {
        this.directory = directory;
        this.log = Logs.open(addressIn(directory), Map.of());
    }

    static Payments create(Path directory) {
        Release.createLog(addressIn(directory), 2, List.of("payments", "sums", "dead"));
        return new Payments(directory);
    }

    static Payments unzip(String release, String name, Path directory) throws IOException {
        Release.unzip("state-" + release + "-" + name + ".zip", directory);
        return new Payments(directory);
    }

    private static String addressIn(Path directory) {
        return "embedded:" + directory.resolve("log");
    }

    LogClient log() {
        return log;
    }

    /** Returns the settings of the application in production. */
    Map<String, Object> original() {
        return settingsOf("blue");
    }

    /** Returns the settings of its shadow. */
    Map<String, Object> shadow() {
        Map<String, Object> settings = new HashMap<>(settingsOf("green"));
        settings.put("shadow.of", "blue");
        return settings;
    }

    Map<String, Object> settingsOf(String applicationId) {
        return Map.of(
                "application.id",
                applicationId,
                "bootstrap.servers",
                addressIn(directory),
                "statestore.cache.max.bytes",
                "0",
                "errors.skip.scope",
                "record",
                "errors.dead.letter.queue.topic.name",
                "dead",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());
    }

    void pay(String... amounts) {
        try (var writer =
                TopicWriter.open(addressIn(directory), "payments", STRING.serializer(), STRING.serializer())) {
            for (String amount : amounts) {
                writer.write("ann", amount, TIMESTAMP);
            }
        }
    }

    /** Runs an application until it has caught up. */
    static void run(Map<String, Object> settings) throws InterruptedException {
        try (StreamsApp app = application(settings)) {
            catchUp(app);
        }
    }

    static StreamsApp application(Map<String, Object> settings) {
        return failingApplication(settings, Set.of(), Set.of());
    }

    /** Returns a version that skips some amounts before the repartition, and some behind it. */
    static StreamsApp failingApplication(Map<String, Object> settings, Set<String> before, Set<String> behind) {
        var builder = new StreamsBuilder();
        builder.stream("payments", Consumed.with(STRING, STRING))
                .peek((account, amount) -> failFor(before, amount))
                .repartition(Repartitioned.with(STRING, STRING).withName("by-account"))
                .peek((account, amount) -> failFor(behind, amount))
                .groupByKey()
                .reduce(
                        (sum, amount) -> Long.toString(Long.parseLong(sum) + Long.parseLong(amount)),
                        Materialized.as("sums"))
                .toStream()
                .to("sums");
        return new StreamsApp(builder.build(), new StreamsConfig(settings));
    }

    private static void failFor(Set<String> failing, String amount) {
        if (failing.contains(amount)) {
            throw new IllegalStateException("cannot book " + amount);
        }
    }

    /** Starts an application unless it runs already, and waits until it has caught up. */
    static void catchUp(StreamsApp app) throws InterruptedException {
        if (app.state().hasNotStarted()) {
            app.start();
        }
        assertThat(app.awaitCaughtUp(LIMIT))
                .as(() -> "caught up: " + app.state() + " " + app.failure())
                .isTrue();
    }

    /** Starts an application, and waits until all its tasks report a drain. */
    static void startDrained(StreamsApp app) {
        app.start();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(app.status().tasks())
                        .hasSize(4)
                        .map(task -> task.waitingFor().kind())
                        .containsOnly(Wait.Kind.DRAINED));
    }

    /** Returns every update in the real output. */
    List<String> sums() {
        List<String> sums = new ArrayList<>();
        try (var reader =
                TopicReader.open(addressIn(directory), "sums", STRING.deserializer(), STRING.deserializer())) {
            reader.readAll().forEach(record -> sums.add(record.value()));
        }
        return sums;
    }

    /** Saves the original. */
    Savepoint save() {
        return Savepoints.of(original()).create(directory.resolve("savepoint"));
    }

    void restore(Map<String, Object> settings, String savepoint) {
        Savepoints.of(settings)
                .restore(
                        Savepoint.open(directory.resolve(savepoint)),
                        RestoreOptions.defaults().overwriting());
    }

    @Override
    public void close() {
        log.close();
    }
}
