package io.streamwright.replay;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KGroupedTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.sink.MirrorSink;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkSystem;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.task.graph.SkipRecorder;
import io.streamwright.testing.InMemorySink;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replay reaches only its own task, and leaves tables as their topics have them. Values that start with "bad" fail until the fix. */
@Tag("slow")
final class PrivateReplayTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<String> warnings = new ArrayList<>();
    private final Serde<String> picky = Serdes.serdeFrom(
            new StringSerializer(), (topic, bytes) -> bytes == null ? null : checked(new String(bytes, UTF_8)));

    private final Queue<Runnable> afterSearch = new ConcurrentLinkedQueue<>();

    private Path directory;
    private AppHarness harness;
    private Properties settings;
    private Topology topology;
    private volatile boolean isFixed;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path temporary) {
        directory = temporary;
        harness = new AppHarness(
                directory, Proxies.mapping(LogProvider.class, LogProviders.installed(), "open", this::watched));
        List.of("in", "rows", "out", "dead").forEach(topic -> harness.createTopic(topic, 1));
        settings = harness.settings(
                "errors.skip.scope",
                "record",
                "errors.dead.letter.queue.topic.name",
                "dead",
                "deserialization.exception.handler",
                LogAndContinueExceptionHandler.class.getName(),
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());
    }

    private EngineLog watched(EngineLog log) {
        return Proxies.mapping(
                EngineLog.class,
                log,
                "forBookkeeping",
                (EngineLog books) ->
                        Proxies.mapping(EngineLog.class, books, "openReader", this::runningActionAfterSearch));
    }

    private LogReader runningActionAfterSearch(LogReader reader) {
        return Proxies.around(LogReader.class, reader, (method, arguments, call) -> {
            if (method.equals("close")
                    && !afterSearch.isEmpty()
                    && reader.assignment().contains(new TopicPartition("rows", 0))) {
                afterSearch.remove().run();
            }
            return call.get();
        });
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void statelessApplicationRuns_takesTheRecordWithItsPosition() throws Exception {
        var seen = new CompletableFuture<String>();
        builder.stream("in", Consumed.with(null, picky))
                .process(() -> new ContextualProcessor<Object, String, Void, Void>() {
                    @Override
                    public void process(Record<Object, String> record) {
                        RecordMetadata at = context().recordMetadata().orElseThrow();
                        if (record.value().equals("bad")) {
                            seen.complete(at.topic() + "@" + at.offset()
                                    + List.of(record.headers().toArray()));
                        }
                    }
                });
        harness.write("in", "ann", "1", "ann", "bad", "ann", "2");

        try (StreamsApp app = start()) {
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(harness.log().topics().names()).noneMatch(topic -> topic.contains("replay"));
            fixAndReplay();
            assertThat(seen).succeedsWithin(AppHarness.LONG).isEqualTo("in@1[]");
        }

        assertThat(harness.read("in")).hasSize(3);
        Savepoints.of(settings).rescale(Rescaling.to(2), directory);
        assertThat(statuses()).containsExactly(Status.REPLAYED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "versioned", "toTable", "behind a call"})
    void rowsHaveChangedSinceTheyFailed_onlyTheUnchangedOneReturns(String kind) throws InterruptedException {
        KTable<String, String> table = switch (kind) {
            case "table" -> builder.table("rows", Consumed.with(null, picky));
            case "versioned" -> builder.table("rows", Consumed.with(null, picky), versioned("versions"));
            case "toTable" ->
                builder.<String, String>stream("rows").mapValues(this::checked).toTable();
            default -> call(builder.stream("rows")).toTable();
        };
        table.toStream().to("out");
        harness.write("rows", "ann", "bad", "bob", "bad", "cat", "bad 1", "cat", "bad 2", "ann", "new", "bob", null);
        run();

        fixAndReplay();

        assertThat(run()).isEqualTo(Map.of("ann", "new", "cat", "bad 2"));
        assertThat(warnings).anyMatch(warning -> warning.startsWith("3 left out as SUPERSEDED"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keyIsDeletedInAnotherPartitionAndReturnsToItsFirst_staysDeleted(boolean rescalesKnowTheTopicId)
            throws InterruptedException {
        String key = IntStream.range(0, 100)
                .mapToObj(number -> "key " + number)
                .filter(name -> KeyPartitioner.partition(name.getBytes(UTF_8), 2) == 1
                        && KeyPartitioner.partition(name.getBytes(UTF_8), 3) == 0)
                .findFirst()
                .orElseThrow();
        builder.table("rows", Consumed.with(null, picky), Materialized.as("rows"))
                .toStream()
                .to("out");
        harness.write("rows", key, "bad");
        run();
        savepoints(rescalesKnowTheTopicId).rescale(Rescaling.to(2), directory.resolve("first"));
        harness.write("rows", key, null);
        run();
        savepoints(rescalesKnowTheTopicId).rescale(Rescaling.to(3), directory.resolve("second"));

        fixAndReplay();

        assertThat(run()).isEmpty();
        assertThat(statuses()).containsExactly(Status.SUPERSEDED);
    }

    private Savepoints savepoints(boolean knowsTopicIds) {
        return knowsTopicIds
                ? Savepoints.of(settings)
                : Savepoints.of(
                        settings,
                        Proxies.mapping(
                                LogProvider.class,
                                LogProviders.installed(),
                                "open",
                                (EngineLog log) -> Proxies.mapping(
                                        EngineLog.class, log, "topics", PrivateReplayTest::withoutIds)));
    }

    private static LogAdmin withoutIds(LogAdmin topics) {
        return Proxies.around(
                LogAdmin.class, topics, (method, arguments, call) -> method.equals("topicIds") ? Map.of() : call.get());
    }

    @Test
    void tombstoneHasExpiredInAnotherPartition_keyStaysDeleted() throws InterruptedException {
        String key = IntStream.range(0, 100)
                .mapToObj(number -> "key " + number)
                .filter(name -> KeyPartitioner.partition(name.getBytes(UTF_8), 2) == 1)
                .findFirst()
                .orElseThrow();
        builder.table("rows", Consumed.with(null, picky), Materialized.as("rows"))
                .toStream()
                .to("out");
        harness.write("rows", key, "bad");
        run();
        Savepoints.of(settings).rescale(Rescaling.to(2), directory.resolve("first"));
        harness.write("rows", key, null);
        run();
        harness.log()
                .topics()
                .alterConfig(
                        "rows",
                        Map.of("cleanup.policy", "compact", "delete.retention.ms", "0", "max.compaction.lag.ms", "1"),
                        Set.of());
        await().atMost(AppHarness.LONG).until(() -> harness.read("rows").size() == 1);

        fixAndReplay();

        assertThat(run()).isEmpty();
        assertThat(statuses()).containsExactly(Status.UNORDERED);
        assertThat(warnings).anyMatch(warning -> warning.startsWith("the tables on topic rows may lack"));
    }

    @Test
    void rowIsDeletedAfterTheCommand_staysDeleted_andAStreamOfItsTopicGetsIt() throws InterruptedException {
        KStream<String, String> rows = builder.stream("rows", Consumed.with(null, picky));
        rows.toTable().toStream().to("out");
        rows.filter((key, value) -> value != null)
                .selectKey((key, value) -> "event")
                .to("out");
        harness.write("rows", "ann", "bad");
        run();

        assertThat(fixAndReplay()).isOne();
        harness.write("rows", "ann", null);

        assertThat(run()).isEqualTo(Map.of("event", "bad"));
        assertThat(statuses()).containsExactly(Status.SUPERSEDED);
    }

    @Test
    void processorHoldsRowsUntilTheCommit_onlyTheSupersededOneStaysOutOfItsTable() throws InterruptedException {
        harness.log().topics().alterConfig("rows", Map.of("cleanup.policy", "compact"), Set.of());
        KStream<String, String> rows =
                builder.stream("rows", Consumed.with(Serdes.String(), picky)).processValues(UntilCommit::new);
        rows.toTable(Materialized.with(Serdes.String(), Serdes.String()))
                .toStream()
                .to("out");
        rows.groupBy((key, value) -> key + " was " + value, Grouped.with(Serdes.String(), Serdes.String()))
                .reduce((_, last) -> last)
                .toStream()
                .to("out");
        harness.write("rows", "bob", "bad", "ann", "bad", "cat", "bad", "ann", "new");
        run();

        assertThat(fixAndReplay()).isEqualTo(3);

        assertThat(run())
                .containsEntry("ann", "new")
                .containsEntry("bob", "bad")
                .containsEntry("cat", "bad")
                .containsKey("ann was bad");
    }

    private static final class UntilCommit extends ContextualFixedKeyProcessor<String, String, String>
            implements EmitOnCommit {
        private final List<FixedKeyRecord<String, String>> held = new ArrayList<>();

        @Override
        public void process(FixedKeyRecord<String, String> record) {
            held.add(record);
        }

        @Override
        public void emitPending() {
            held.forEach(context()::forward);
            held.clear();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void streamIsMergedWithItsCountIntoATable_supersededRowStillUpdatesTheCount(boolean isCached)
            throws InterruptedException {
        KStream<String, String> rows = builder.stream("rows", Consumed.with(Serdes.String(), picky));
        KStream<String, String> first = rows.mapValues(value -> value);
        Materialized<String, Long, KeyValueStore<Bytes, byte[]>> counts = Materialized.as("counts");
        KStream<String, String> merged = first.merge(rows.groupByKey()
                .count(isCached ? counts : counts.withCachingDisabled())
                .toStream()
                .mapValues(count -> count + " rows"));
        merged.toTable(Materialized.as("table")).toStream().to("out");
        merged.selectKey((key, value) -> "saw " + value).to("in");
        harness.write("rows", "ann", "bad", "ann", "new");
        assertThat(run()).isEqualTo(Map.of("ann", "1 rows"));

        assertThat(fixAndReplay()).isOne();
        List<String> logged = warningsOfARun();

        assertThat(run()).isEqualTo(Map.of("ann", "2 rows"));
        assertThat(harness.read("out")).noneMatch(row -> row.contains("bad"));
        assertThat(harness.read("in")).anyMatch(event -> event.startsWith("saw bad"));
        assertThat(logged).singleElement().asString().contains("[counts]", "tables [table] and topics [out]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void processorStoresRowsForItsTable_warnsOfTheTableOnlyIfTheRowIsSuperseded(boolean isSuperseded)
            throws InterruptedException {
        harness.log().topics().alterConfig("rows", Map.of("cleanup.policy", "compact"), Set.of());
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("held"), Serdes.String(), Serdes.String()));
        builder.stream("rows", Consumed.with(Serdes.String(), picky))
                .processValues(UntilFlush::new, "held")
                .toTable(Materialized.as("table"))
                .toStream()
                .to("out");
        harness.write("rows", "ann", "bad", isSuperseded ? "ann" : "bob", "new");
        run();

        assertThat(fixAndReplay()).isOne();
        List<String> logged = warningsOfARun();
        harness.write("rows", "ann", "flush");

        assertThat(run()).containsEntry("ann", "bad");
        assertThat(logged)
                .hasSize(isSuperseded ? 1 : 0)
                .allSatisfy(line -> assertThat(line).contains("[held]", "tables [table] and topics [out]"));
    }

    private static final class UntilFlush extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            KeyValueStore<String, String> held = context().getStateStore("held");
            if (record.value().equals("flush")) {
                context().forward(record.withValue(held.get(record.key())));
            } else {
                held.put(record.key(), record.value());
            }
        }
    }

    @Test
    void rowChangesAfterTheTaskHasSearchedItsTopic_keepsItsNewValue() throws InterruptedException {
        var updated = new CompletableFuture<String>();
        builder.table("rows", Consumed.with(null, picky))
                .toStream()
                .peek((key, value) -> updated.complete(value))
                .to("out");
        harness.write("rows", "ann", "bad");
        run();
        assertThat(fixAndReplay()).isOne();

        afterSearch.add(() -> {
            harness.write("rows", "ann", "new");
            assertThat(updated).succeedsWithin(AppHarness.LONG);
        });

        assertThat(run()).isEqualTo(Map.of("ann", "new"));
    }

    @Test
    void otherKeyArrivesAfterTheTaskHasSearchedItsTopic_compactedOutputKeepsItsValue() throws InterruptedException {
        var updated = new CompletableFuture<String>();
        harness.log().topics().alterConfig("out", Map.of("cleanup.policy", "compact"), Set.of());
        builder.stream("rows", Consumed.with(null, picky))
                .selectKey((_, _) -> "all")
                .peek((_, value) -> updated.complete(value))
                .to("out");
        harness.write("rows", "ann", "bad");
        run();
        assertThat(fixAndReplay()).isOne();

        afterSearch.add(() -> {
            harness.write("rows", "bob", "new");
            assertThat(updated).succeedsWithin(AppHarness.LONG);
        });

        assertThat(run()).isEqualTo(Map.of("all", "new"));
        assertThat(statuses()).containsExactly(Status.UNORDERED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void topicCannotShowThatTheRowIsTheNewest_isLeftOutUntilAccepted(boolean hasNewKey) throws InterruptedException {
        KStream<String, String> rows = builder.stream("rows", Consumed.with(null, picky));
        (hasNewKey ? rows.selectKey((key, value) -> "ann") : rows)
                .toTable()
                .toStream()
                .to("out");
        harness.write("rows", "ann", "bad");
        run();
        harness.log().topics().deleteRecordsBefore(Map.of(new TopicPartition("rows", 0), hasNewKey ? 0L : 1L));

        assertThat(fixAndReplay()).isZero();
        assertThat(statuses()).containsExactly(Status.UNORDERED);

        assertThat(DeadLetterQueue.of(settings).accepting("unordered-rows").replay(any -> true))
                .isOne();
        assertThat(run()).isEqualTo(Map.of("ann", "bad"));
    }

    @Test
    void tableIsRestoredFromItsTopic_everyDiskFollowsTheReplayAndItsUndoing() throws InterruptedException {
        settings.putAll(Map.of("errors.skip.scope", "step", "topology.optimization", "all"));
        builder.<String, String>stream("in")
                .leftJoin(builder.<String, String>table("rows", Consumed.with(null, picky)), (event, row) -> row)
                .to("out");
        harness.write("rows", "ann", "bad", "bob", "bad", "cat", "bad");
        assertThat(rowsOn("old")).isEmpty();
        Savepoint before = Savepoints.of(settings).create(directory.resolve("saved"));

        isFixed = true;
        DeadLetterQueue.of(settings).replay(letter -> letter.keyText().equals("bob"));
        rowsOn("active");

        for (String disk : List.of("active", "old", "empty")) {
            assertThat(rowsOn(disk)).as(disk).isEqualTo(Map.of("bob", "bad"));
        }
        Savepoints.of(settings).restore(before, RestoreOptions.defaults().overwriting());
        assertThat(rowsOn("active")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void tableIsRestoredFromItsTopic_outputFollowsTheReplayItsUndoingAndItsReturn(int laterSkips)
            throws InterruptedException {
        settings.putAll(Map.of("errors.skip.scope", "step", "topology.optimization", "all"));
        builder.<String, String>table("rows", Consumed.with(null, picky), Materialized.as("table"))
                .toStream()
                .to("out");
        harness.write("rows", "ann", "good", "bob", "bad");
        for (int skip = 0; skip < laterSkips; skip++) {
            harness.write("rows", "ann", "good", "cat", "bad");
        }
        run();
        Savepoints tool = Savepoints.of(settings);
        Savepoint before = tool.create(directory.resolve("before"));
        isFixed = true;
        assertThat(DeadLetterQueue.of(settings).replay(letter -> letter.sourceOffset() == 1))
                .isOne();
        assertThat(run()).containsOnlyKeys("ann", "bob");
        Savepoint after = tool.create(directory.resolve("after"));

        isFixed = laterSkips == 0; // otherwise the forgotten skips become rows
        tool.restore(before, RestoreOptions.defaults().overwriting());
        assertThat(run()).containsOnlyKeys("ann");

        isFixed = true;
        tool.restore(after, RestoreOptions.defaults().overwriting());
        assertThat(run()).containsOnlyKeys(laterSkips == 0 ? List.of("ann", "bob") : List.of("ann", "bob", "cat"));
    }

    @ParameterizedTest
    @CsvSource({
        "good, earliest, '', ''",
        "bad, earliest, has skipped offset=1, has skipped records below offset=",
        "good, latest, passed over records below offset=5, passed over records below offset=5"
    })
    void tableIsRestoredFromItsTopic_taskWarnsOnceIfItLeavesRecordsOut(
            String value, String reset, String cause, String causeAtRestart) {
        settings.putAll(
                Map.of("errors.skip.scope", "step", "topology.optimization", "all", "auto.offset.reset", reset));
        builder.<String, String>table("rows", Consumed.with(null, picky), Materialized.as("table"));
        harness.write("rows", "ann", "good", "bob", value, "cat", "good", "dan", value);

        assertThatRunWarnsOf(cause);
        harness.write("rows", "ann", "good");
        assertThatRunWarnsOf(causeAtRestart);
    }

    @Test
    void tableIsRestoredFromItsTopic_taskWarnsUntilItsSkipsAreReplayed() throws InterruptedException {
        settings.putAll(Map.of("errors.skip.scope", "step", "topology.optimization", "all"));
        builder.<String, String>table("rows", Consumed.with(null, picky), Materialized.as("table"));
        harness.write("rows", "ann", "good", "ann", "bad");
        run();
        settings.put("state.dir", directory.resolve("empty").toString());
        assertThatRunWarnsOf("has skipped records below offset=");

        assertThat(fixAndReplay()).isOne();
        run();

        assertThatRunWarnsOf("");
    }

    /** Expects one warning about the table, or none if the cause is empty. */
    private void assertThatRunWarnsOf(String cause) {
        List<String> logged =
                Warnings.of(SkipRecorder.class, () -> assertThatCode(this::run).doesNotThrowAnyException());

        assertThat(logged)
                .hasSize(cause.isEmpty() ? 0 : 1)
                .allSatisfy(line -> assertThat(line).contains("store table", cause));
    }

    @Test
    void tableIsRestoredFromItsTopic_rescaleLeavesOutASkippedRecord() throws InterruptedException {
        settings.putAll(Map.of("errors.skip.scope", "step", "topology.optimization", "all"));
        builder.<String, String>table("rows", Consumed.with(null, picky), Materialized.as("table"));
        harness.write("rows", "ann", "good", "ann", "bad", "bob", "bad");
        run();

        Savepoints.of(settings).rescale(Rescaling.to(2).accepting("no-changelog:table"), directory);

        assertThat(harness.readBytes("app-table-changelog"))
                .singleElement()
                .satisfies(row -> assertThat(row.value()).asString(UTF_8).isEqualTo("good"));
    }

    @Test
    void tableHasRowsThatItsTopicHasDeleted_replayCostsNoDiskThem() throws InterruptedException {
        settings.putAll(Map.of("errors.skip.scope", "step", "topology.optimization", "all"));
        builder.<String, String>stream("in")
                .leftJoin(builder.<String, String>table("rows", Consumed.with(null, picky)), (event, row) -> row)
                .to("out");
        harness.write("rows", "ann", "1", "bob", "bad");
        rowsOn("old");
        rowsOn("active");
        harness.log().topics().deleteRecordsBefore(Map.of(new TopicPartition("rows", 0), 1L));

        assertThat(fixAndReplay()).isOne();
        rowsOn("active");

        assertThat(rowsOn("old")).containsEntry("ann", "1");
    }

    private Map<String, String> rowsOn(String disk) throws InterruptedException {
        settings.put("state.dir", directory.resolve(disk).toString());
        harness.write("in", "ann", "?", "bob", "?", "cat", "?");
        return run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"joiner", "versioned", "lookup", "joiner rescaled", "lookup rescaled"})
    void foreignKeyJoinHasFailed_resultsFollowThePresentTables(String kind) throws InterruptedException {
        KTable<String, String> prices =
                kind.equals("versioned") ? builder.table("rows", versioned("prices")) : builder.table("rows");
        builder.<String, String>table("in")
                .join(
                        kind.startsWith("lookup") ? prices.mapValues(this::checked) : prices,
                        (String product) -> product,
                        (product, price) -> checked(price))
                .toStream()
                .to("out");
        harness.write("rows", "tea", "bad", "rice", "bad", "salt", "bad", "oil", "7");
        isFixed = true;
        run();
        isFixed = false;
        harness.write("in", "ann", "tea", "bob", "rice", "cat", "salt", "dan", "salt", "eve", "salt", "fay", "salt");
        assertThat(run()).isEmpty();
        isFixed = true;
        harness.write("rows", "tea", "5", "rice", null);
        harness.write("in", "dan", "oil", "eve", null);
        run();

        assertThat(fixAndReplay()).isEqualTo(6);
        if (kind.endsWith("rescaled")) {
            Savepoints.of(settings).rescale(Rescaling.to(3), directory);
        }

        assertThat(run()).isEqualTo(Map.of("ann", "5", "cat", "bad", "dan", "7", "fay", "bad"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"grace", "delay", "call"})
    void recordFailsAfterItHasWaited_andAgainInItsReplay_comesOutOnce(String kind) throws InterruptedException {
        KStream<String, String> orders = builder.<String, String>stream("in").mapValues(value -> value + "!");
        KStream<String, String> later = switch (kind) {
            case "grace" ->
                orders.leftJoin(
                        builder.table("rows", versioned("prices")),
                        (order, price) -> order,
                        Joined.<String, String, String>as("priced").withGracePeriod(Duration.ofSeconds(1)));
            case "delay" -> orders.delay(Delayed.inEventTime(Duration.ofSeconds(1)));
            default -> call(orders);
        };
        later.mapValues(this::checked).to("out");
        harness.write(
                "in",
                List.of(
                        new ProducerRecord<>("in", 0, 0L, "ann", "bad"),
                        new ProducerRecord<>("in", 0, 5_000L, "end", "0")));
        run();
        assertThat(DeadLetterQueue.of(settings).replay(any -> true)).isOne();
        run();
        assertThat(statuses()).containsExactly(Status.REPLAYED, Status.WAITING);

        assertThat(fixAndReplay()).isOne();
        run();

        assertThat(harness.read("out"))
                .filteredOn(record -> record.startsWith("ann"))
                .singleElement()
                .asString()
                .startsWith("ann=bad!@");
        assertThat(harness.readBytes("out")).allMatch(record -> record.headers().toArray().length == 0);
        ApplicationReset.of(settings).readingAllInputs(StartingPoint.earliest()).run();
        assertThat(statuses()).containsOnly(Status.VOID);
    }

    @Test
    void replayedRecordsFailAgainAfterAWrite_eachIsSkippedWhole() throws InterruptedException {
        KStream<String, String> in = builder.stream("in");
        in.groupByKey().count().toStream().mapValues(count -> count.toString()).to("out");
        in.foreach((key, value) -> checked(value));
        harness.write("in", Collections.nCopies(20, new ProducerRecord<>("in", 0, 0L, "ann", "bad")));
        run();

        assertThat(DeadLetterQueue.of(settings).replay(any -> true)).isEqualTo(20);
        assertThat(run()).isEmpty();

        assertThat(fixAndReplay()).isEqualTo(20);
        assertThat(run()).isEqualTo(Map.of("ann", "20"));
    }

    @Test
    void databaseHasRejectedRows_getsOnlyThoseThatAreStillCurrent() throws InterruptedException {
        var database = new InMemorySink<String, String>();
        builder.<String, String>table("rows")
                .toStream()
                .writeTo("db", partition -> rejecting(database.open(partition)));
        settings.put("production.exception.handler", LogAndContinueProductionExceptionHandler.class);
        harness.write("rows", "ann", "bad", "bob", "bad", "ann", "new");
        run();

        assertThat(fixAndReplay()).isOne();
        run();

        assertThat(database.records()).map(row -> row.key() + "=" + row.value()).containsExactly("ann=new", "bob=bad");
        assertThat(statuses()).containsExactly(Status.SUPERSEDED, Status.REPLAYED);
    }

    @Test
    void rejectedRowChangesDuringTheReplay_databaseKeepsTheNewOne() throws InterruptedException {
        var database = new InMemorySink<String, String>();
        builder.<String, String>table("rows")
                .toStream()
                .writeTo("db", partition -> rejecting(database.open(partition)));
        settings.put("production.exception.handler", LogAndContinueProductionExceptionHandler.class);
        harness.write("rows", "ann", "bad", "bob", "bad");
        run();
        isFixed = true;

        DeadLetterQueue.of(settings).replay(letter -> {
            if (database.records().isEmpty()) {
                harness.write("rows", "ann", "new");
                assertThatCode(this::run).doesNotThrowAnyException();
            }
            return true;
        });
        run();

        assertThat(database.records()).map(row -> row.key() + "=" + row.value()).containsExactly("ann=new", "bob=bad");
        assertThat(database.records()).allMatch(row -> row.headers().toArray().length == 0);
    }

    @Test
    void sinksShareATopic_onlyTheMirrorsOwnRowsSupersede() throws InterruptedException {
        var events = new InMemorySink<String, String>();
        var mirrored = new InMemorySink<String, String>();
        var system = new OneByOne();
        class Member implements TransactionalSink<String, String> {
            @Override
            public SinkWriter<String, String> open(TopicPartition partition) {
                return rejecting((this instanceof MirrorSink ? mirrored : events).open(partition));
            }

            @Override
            public Optional<SinkSystem> system() {
                return Optional.of(system);
            }
        }
        class Mirror extends Member implements MirrorSink<String, String> {
            @Override
            public long revision() {
                return 0;
            }
        }
        KStream<String, String> rows = builder.stream("rows");
        rows.writeTo("mirror", new Mirror());
        rows.writeTo("events", new Member());
        settings.put("production.exception.handler", LogAndContinueProductionExceptionHandler.class);
        harness.write("rows", "ann", "bad 1", "bob", "bad 2", "ann", "new");
        run();

        fixAndReplay();
        run();

        assertThat(mirrored.records()).map(Record::value).containsExactly("new", "bad 2");
        assertThat(events.records()).map(Record::value).containsExactly("new", "bad 1", "bad 2");
    }

    /** Rejects a batch before it writes any of it. */
    private final class OneByOne implements SinkSystem {
        @Override
        public void write(List<Run<?, ?>> runs, Map<SinkWriter<?, ?>, SinkPosition> next) {
            runs.forEach(run -> rejectBad(run.records()));
            next.forEach((writer, position) -> write(writer, runs, position));
        }

        @SuppressWarnings("unchecked") // a run has the types of its writer
        private <K, V> void write(SinkWriter<K, V> writer, List<Run<?, ?>> runs, SinkPosition next) {
            writer.write(
                    runs.stream()
                            .filter(run -> run.writer().equals(writer))
                            .flatMap(run -> ((Run<K, V>) run).records().stream())
                            .toList(),
                    next);
        }

        @Override
        public Map<Integer, SinkPosition> positions(String topic) {
            return Map.of();
        }
    }

    private void rejectBad(List<? extends Record<?, ?>> rows) {
        if (!isFixed && rows.stream().anyMatch(row -> row.value().toString().startsWith("bad"))) {
            throw new RecordRejectedBySinkException("too long");
        }
    }

    @Test
    void topicHasStartedOverWithANewerRow_olderDeletionIsLeftOut() throws InterruptedException {
        builder.<String, String>stream("rows")
                .repartition()
                .peek((key, value) -> checkState(isFixed || value != null, "a bug"))
                .toTable()
                .toStream()
                .to("out");
        harness.write("rows", "ann", "1", "ann", null);
        run();
        Savepoints tool = Savepoints.of(settings);
        tool.restore(
                tool.create(directory.resolve("saved")),
                RestoreOptions.defaults().overwriting());
        harness.write("rows", "ann", "new", "bob", "2", "cat", "3");
        run();

        assertThat(fixAndReplay()).isZero();
        assertThat(run()).containsEntry("ann", "new");
    }

    @Test
    void aggregationWasFilledAfterAnUpdateFailed_countsItOnce() throws InterruptedException {
        topology = counting("old");
        harness.write("rows", "ann", "1", "bob", "bad");
        run();
        isFixed = true;
        topology = counting("old", "new");
        assertThat(run()).isEqualTo(Map.of("old", "x", "new", "xx"));

        assertThat(fixAndReplay()).isOne();

        assertThat(run()).isEqualTo(Map.of("old", "xx", "new", "xx"));
    }

    private Topology counting(String... stores) {
        var version = new StreamsBuilder();
        KGroupedTable<String, String> all = version.<String, String>table("rows", Materialized.as("table"))
                .groupBy((key, value) -> KeyValue.pair("all", value), Grouped.with("all", Serdes.String(), picky));
        for (String store : stores) {
            all.aggregate(
                            () -> "",
                            (key, value, tally) -> tally + "x",
                            (key, value, tally) -> tally.substring(1),
                            Materialized.as(store))
                    .toStream((key, tally) -> store)
                    .to("out");
        }
        return version.build(settings);
    }

    @Test
    void resetReadsNoInputAgain_onlyTheUntakenRecordWaitsAgain() throws InterruptedException {
        builder.stream("in", Consumed.with(null, picky)).to("out");
        harness.write("in", "ann", "bad", "bob", "bad");
        run();
        isFixed = true;
        DeadLetterQueue.of(settings).replay(letter -> letter.sourceOffset() == 0);
        run();
        fixAndReplay();

        ApplicationReset.of(settings).run();

        assertThat(statuses()).containsExactly(Status.REPLAYED, Status.WAITING);
        fixAndReplay();
        run();
        assertThat(harness.read("out")).hasSize(2);
    }

    @Test
    void partialResetReadsAQueuedRecordAgain_itComesOutOnce() throws InterruptedException {
        builder.stream("in", Consumed.with(null, picky))
                .repartition(Repartitioned.as("moved"))
                .to("out");
        harness.write("in", "ann", "bad");
        run();
        fixAndReplay();

        ApplicationReset.of(settings)
                .readingAllInputs(StartingPoint.earliest())
                .deletingOnly(Set.of("app-moved-repartition"))
                .run();
        run();

        assertThat(harness.read("out")).hasSize(1);
    }

    @Test
    void keyIsErasedWhileItsRecordIsQueued_doesNotReturn() throws InterruptedException {
        builder.table("rows", Consumed.with(null, picky), Materialized.as("table"))
                .toStream()
                .to("out");
        harness.write("rows", "ann", "bad", "bob", "bad");
        run();
        fixAndReplay();
        Savepoints tool = Savepoints.of(settings);

        try (SavepointEdit edit = tool.create(directory.resolve("saved")).edit(directory.resolve("erased"))) {
            edit.erase("ann", new StringSerializer());
            tool.restore(edit.commit(), RestoreOptions.defaults().overwriting());
        }

        assertThat(run()).isEqualTo(Map.of("bob", "bad"));
        assertThat(statuses()).containsExactly(Status.SUPERSEDED, Status.REPLAYED);
    }

    @Test
    void replayedRecordsAreInCallsWhileOthersAreSkipped_eachComesOutOnce() throws InterruptedException {
        KStream<String, String> in = builder.stream("in", Consumed.with(null, picky));
        call(in).to("out");
        in.foreach((key, value) -> checkState(!key.equals("worse"), "another bug"));
        harness.write("in", "ann", "bad 1", "worse", "bad", "ann", "bad 2", "worse", "bad", "bob", "bad 3");
        run();
        fixAndReplay();
        harness.write("in", "cat", "4", "worse", "5");

        assertThat(run()).isEqualTo(Map.of("ann", "bad 2", "bob", "bad 3", "cat", "4"));
        assertThat(harness.read("out")).hasSize(4);
    }

    private SinkWriter<String, String> rejecting(SinkWriter<String, String> writer) {
        return new SinkWriter<>() {
            @Override
            public Optional<SinkPosition> position() {
                return writer.position();
            }

            @Override
            public void write(List<Record<String, String>> rows, SinkPosition next) {
                rejectBad(rows);
                writer.write(rows, next);
            }
        };
    }

    private KStream<String, String> call(KStream<String, String> records) {
        return records.mapValuesAsync(
                (String key, String value) -> CompletableFuture.completedFuture(checked(value)),
                Async.with(Serdes.String(), Serdes.String()));
    }

    private static Materialized<String, String, KeyValueStore<Bytes, byte[]>> versioned(String name) {
        return Materialized.as(Stores.persistentVersionedKeyValueStore(name, Duration.ofDays(1)));
    }

    private String checked(String value) {
        checkState(isFixed || value == null || !value.startsWith("bad"), "a bug");
        return value;
    }

    private StreamsApp start() {
        topology = topology == null ? builder.build(settings) : topology;
        StreamsApp app = harness.app(topology, settings);
        app.start();
        return app;
    }

    /** Returns the rows of the output. */
    private Map<String, String> run() throws InterruptedException {
        try (StreamsApp app = start()) {
            assertThat(app.awaitCaughtUp(AppHarness.LONG))
                    .as("caught up: %s", app.failure())
                    .isTrue();
        }
        Map<String, String> rows = new HashMap<>();
        harness.readBytes("out")
                .forEach(record -> rows.compute(
                        new String(record.key(), UTF_8),
                        (key, old) -> record.value() == null ? null : new String(record.value(), UTF_8)));
        return rows;
    }

    private List<String> warningsOfARun() {
        return Warnings.of(
                "io.streamwright.change.replay.TaskSkips",
                () -> assertThatCode(this::run).doesNotThrowAnyException());
    }

    private long fixAndReplay() {
        isFixed = true;
        return DeadLetterQueue.of(settings).withWarnings(warnings::add).replay(any -> true);
    }

    private List<Status> statuses() {
        List<Status> all = new ArrayList<>();
        DeadLetterQueue.of(settings).forEach(letter -> all.add(letter.status()));
        return all;
    }
}
