package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an application concludes from a failed call outside its transactions. */
final class FailedCallsTest extends RestoreFixture {
    @BeforeEach
    void connect() {
        connect(LogKind.EMBEDDED);
    }

    @Test
    void loginFailsWhileAFillIsRecorded_startFails_andTheNextOneFills() throws InterruptedException {
        harness.write(input, "a", "1", "b", "2");
        run(table(false), "disk");
        LogProvider log = wrapping(
                client -> Proxies.mapping(EngineLog.class, client, "forBookkeeping", FailedCallsTest::refusingWriters));

        try (var app = new StreamsApp(table(true), settings("disk"), log)) {
            assertThatThrownBy(app::start).hasMessageContaining("the identity service is down");
        }

        try (StreamsApp app = app(table(true), "disk")) {
            app.start();
            assertThat(rows(app, "totals")).isEqualTo(Map.of("all", "3"));
        }
    }

    private static EngineLog refusingWriters(EngineLog client) {
        return Proxies.around(EngineLog.class, client, (method, arguments, call) -> {
            if (method.equals("openWriter")) {
                throw new SaslAuthenticationException("the identity service is down");
            }
            return call.get();
        });
    }

    @Test
    void loginFailsInTheTrialOfADeletion_windowsGetNoFiniteRetention() {
        var builder = new StreamsBuilder();
        builder.stream(input)
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .count(Materialized.as(STORE));
        UnaryOperator<LogAdmin> refusingDeletions =
                topics -> Proxies.around(LogAdmin.class, topics, (method, arguments, call) -> {
                    if (method.equals("deleteRecordsBefore")) {
                        throw new SaslAuthenticationException("the identity service is down");
                    }
                    return method.equals("areMadeByOthers") ? true : call.get();
                });
        UnaryOperator<EngineLog> refusing =
                client -> Proxies.mapping(EngineLog.class, client, "topics", refusingDeletions);
        LogProvider log = wrapping(
                client -> Proxies.mapping(EngineLog.class, refusing.apply(client), "forBookkeeping", refusing));

        try (var app = new StreamsApp(builder.build(), settings("disk"), log)) {
            assertThatThrownBy(app::start).hasMessageContaining("the identity service is down");
        }

        assertThat(harness.log().topics().names()).doesNotContain(changelog.topic());
    }

    private Topology table(boolean hasTotal) {
        var builder = new StreamsBuilder();
        KTable<String, String> rows = builder.table(input, Materialized.as(STORE));
        if (hasTotal) {
            rows.groupBy((key, value) -> KeyValue.pair("all", value), Grouped.as("all"))
                    .reduce(
                            (sum, added) -> add(sum, added, 1),
                            (sum, removed) -> add(sum, removed, -1),
                            Materialized.as("totals"));
        }
        return builder.build();
    }

    private static String add(String sum, String amount, int sign) {
        return Integer.toString(Integer.parseInt(sum) + sign * Integer.parseInt(amount));
    }

    /** The polls in between are those of a backoff, or have returned before the broker's response. */
    @Test
    void everyOtherPollFails_applicationStops() {
        var polls = new AtomicInteger();
        LogProvider log = wrapping(client -> Proxies.<EngineLog, LogReader>mapping(
                EngineLog.class,
                client,
                "openReader",
                reader -> Proxies.around(LogReader.class, reader, (method, arguments, call) -> {
                    if (method.equals("poll") && polls.incrementAndGet() % 2 == 0) {
                        throw new KafkaException("a batch is corrupt");
                    }
                    return call.get();
                })));
        var builder = new StreamsBuilder();
        builder.stream(input).foreach((key, value) -> {});

        try (var app = new StreamsApp(builder.build(), settings("disk", "retry.backoff.ms", "1"), log)) {
            app.start();

            assertThat(AppHarness.awaitFailure(app)).hasMessageContaining("a batch is corrupt");
        }
    }

    /** A coordinator leaves out the topics that it may not describe just then, and a new one can be behind. */
    @Test
    void listOfOffsetsLacksTheSourceTopic_tableIsRestoredUpToTheOffsetOfItsTask() throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.table(input, Materialized.as(STORE));
        Topology optimized = builder.build(settings("disk", "topology.optimization", "all"));
        harness.write(input, "a", "1", "b", "2");
        run(optimized, "first disk");
        LogProvider log = wrapping(client -> Proxies.<EngineLog, LogAdmin>mapping(
                EngineLog.class,
                client,
                "topics",
                topics -> Proxies.mapping(LogAdmin.class, topics, "lastCommittedOffsets", all -> Map.of())));

        try (var app = new StreamsApp(optimized, settings("disk"), log)) {
            app.start();

            await().until(() -> app.state() == StreamsApp.State.RUNNING);
            assertThat(List.of("a", "b")).map(store(app, STORE)::get).containsExactly("1", "2");
        }
    }

    /** A list of all offsets leaves out a topic whose first ones still lack their marker. */
    @Test
    void firstOffsetsOfAnInputArePending_savepointWaitsForThem() throws InterruptedException {
        writeOnes(3);
        run(sum(), "disk");
        var isPending = new AtomicBoolean(true);
        UnaryOperator<LogAdmin> late = topics -> Proxies.around(LogAdmin.class, topics, (method, arguments, call) -> {
            if (method.equals("committedOffsets")
                    && ((Collection<?>) arguments[1]).contains(new TopicPartition(input, 0))
                    && isPending.getAndSet(false)) {
                throw new UnstableOffsetCommitException("the marker is late");
            }
            return method.equals("lastCommittedOffsets") && isPending.get() ? Map.of() : call.get();
        });

        Savepoint saved = Savepoints.of(
                        settings("disk"), wrapping(client -> Proxies.mapping(EngineLog.class, client, "topics", late)))
                .create(directory.resolve("saved"));

        Savepoints.of(settings("disk")).restore(saved, RestoreOptions.defaults().overwriting());
        assertThat(run(sum(), "disk")).isEqualTo(Map.of("a", "3"));
    }

    /** Follows the release notes, for a store that an earlier release has restored without some records. */
    @Test
    void restoreHasPassedOverRecords_restartKeepsTheHole_cleanUpRestoresAllRows() throws InterruptedException {
        harness.write(input, "a", "1", "b", "2");
        run(table(false), "first disk");
        LogProvider lossy = wrapping(client -> Proxies.<EngineLog, LogReader>mapping(
                EngineLog.class,
                client,
                "openReader",
                reader -> Proxies.<LogReader, List<FetchedRecords>>mapping(
                        LogReader.class, reader, "poll", polled -> Lists.transform(polled, this::withoutFirstRow))));
        try (var earlier = new StreamsApp(table(false), settings("disk"), lossy)) {
            earlier.start();
            awaitCaughtUp(earlier);
        }
        assertThat(run(table(false), "disk")).containsOnlyKeys("b");

        try (StreamsApp app = app(table(false), "disk")) {
            app.cleanUp();
            app.start();

            assertThat(rows(app, STORE)).isEqualTo(Map.of("a", "1", "b", "2"));
        }
    }

    private FetchedRecords withoutFirstRow(FetchedRecords fetched) {
        List<LogRecord> kept = fetched.records().stream()
                .filter(record -> !fetched.partition().equals(changelog) || record.offset() > 0)
                .toList();
        return new FetchedRecords(fetched.partition(), kept, fetched.nextOffset());
    }

    private static LogProvider wrapping(UnaryOperator<EngineLog> wrapper) {
        return Proxies.mapping(LogProvider.class, LogProviders.installed(), "open", wrapper);
    }
}
