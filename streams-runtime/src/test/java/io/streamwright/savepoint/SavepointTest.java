package io.streamwright.savepoint;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableMap;
import com.google.common.io.MoreFiles;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.processor.api.Record;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.task.sink.SinkDelivery;
import io.streamwright.testing.InMemorySink;
import io.streamwright.testing.Warnings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applications continue from savepoints. The simulation of the engine does that with generated topologies. */
final class SavepointTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final RestoreOptions OVERWRITING = RestoreOptions.defaults().overwriting();
    private static final RestoreOptions FROM_THE_START =
            RestoreOptions.defaults().startingAt(StartingPoint.earliest());
    private static final SavedStore<String, String> TEXTS = new SavedStore<>("texts", Serdes.String(), Serdes.String());

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private AppHarness harness;

    @BeforeEach
    void writeInput() {
        harness = new AppHarness(directory.resolve("state"));
        harness.createTopic("in", 3);
        harness.createTopic("out", 1);
        write(harness, 1_000, "ann=a", "bob=b", "ann=c");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void inputGoesBack_restoreSaysThatResultsRepeat() throws InterruptedException {
        harness.runToEnd(concatenation());
        Savepoint saved = save("saved");
        assertThat(tool().restore(saved, OVERWRITING.dryRun())).noneMatch(line -> line.contains("a second time"));
        write(harness, 2_000, "ann=d");
        harness.runToEnd(concatenation());

        assertThat(tool().restore(saved, OVERWRITING))
                .anyMatch(line -> line.startsWith("inputs [in] go back") && line.endsWith("a second time"));
    }

    @Test
    void olderSavepointIsRestored_localStateIsRebuiltAndLaterInputIsReadAgain() throws InterruptedException {
        harness.runToEnd(concatenation());
        Savepoint tuesday = save("tuesday");
        write(harness, 2_000, "ann=d", "eve=e");
        harness.runToEnd(concatenation());

        assertThatThrownBy(() -> tool().restore(tuesday, RestoreOptions.defaults()))
                .hasMessageContaining("--overwrite");
        assertThat(tool().restore(tuesday, OVERWRITING.dryRun())).contains("recreate topic app-texts-changelog");
        assertThat(rows(save("after the dry run"))).containsEntry("ann", "acd");
        tool().restore(tuesday, OVERWRITING);
        assertThat(rows(save("restored"))).isEqualTo(Map.of("ann", "ac", "bob", "b"));
        harness.runToEnd(concatenation());

        assertThat(rows(save("now"))).isEqualTo(Map.of("ann", "acd", "bob", "b", "eve", "e"));
    }

    @Test
    void storeHasNoChangelog_restoreAndResetWarnThatItKeepsItsRows() throws InterruptedException {
        harness.runToEnd(topology(input -> input.groupByKey()
                .reduce(
                        String::concat,
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("texts")
                                .withLoggingDisabled())));
        String warning = "WARNING: store texts has no changelog";

        assertThat(Savepoints.of(harness.settings())
                        .restore(save("saved"), RestoreOptions.defaults().overwriting()))
                .anyMatch(line -> line.startsWith(warning));
        assertThat(ApplicationReset.of(harness.settings()).plan().keptLines())
                .anyMatch(line -> line.startsWith(warning));
    }

    @ParameterizedTest
    @ValueSource(strings = {"WARNING: no output is corrected", "WARNING: only the inputs with committed offsets"})
    void applicationHasNoDeploymentRecord_restoreAndResetWarn(String warning) throws InterruptedException {
        harness.runToEnd(topology(input -> input.groupByKey()
                .reduce(String::concat, Materialized.as("texts"))
                .toStream()
                .to("out")));
        harness.log().topics().delete(DeploymentTopic.nameFor("app"));

        assertThat(Savepoints.of(harness.settings())
                        .restore(
                                save("saved"),
                                RestoreOptions.defaults().overwriting().dryRun()))
                .anyMatch(line -> line.startsWith(warning));
        assertThat(ApplicationReset.of(harness.settings()).plan().keptLines())
                .anyMatch(line -> line.startsWith(warning));
    }

    @Test
    void savepointIsRestoredOnAnotherLog_warnsThatDeadLettersStayBehind() throws InterruptedException {
        harness.runToEnd(topology(input -> input.groupByKey().reduce(String::concat, Materialized.as("texts"))));
        Savepoint saved = save("saved");

        try (var other = new AppHarness(directory.resolve("other"))) {
            assertThat(Savepoints.of(other.settings("errors.dead.letter.queue.topic.name", "dead"))
                            .restore(saved, RestoreOptions.defaults().startingAt(StartingPoint.earliest())))
                    .anyMatch(line ->
                            line.startsWith("WARNING: application app cannot replay dead letters of another log"));
        }
    }

    @Test
    void inputOfCallsStartsOver_restoreWarnsOfTheirIdempotencyKeys() throws InterruptedException {
        harness.runToEnd(topology(input -> input.mapValuesAsync(
                (key, value, call) -> CompletableFuture.completedFuture(value), Async.as("charge"))));
        Savepoint saved = save("saved");

        assertThat(Savepoints.of(harness.settings())
                        .restore(saved, RestoreOptions.defaults().overwriting()))
                .noneMatch(line -> line.contains("idempotency keys"));
        try (var laptop = new AppHarness(directory.resolve("laptop"))) {
            assertThat(Savepoints.of(laptop.settings()).restore(saved, FROM_THE_START))
                    .anyMatch(line -> line.contains("charge") && line.contains("idempotency keys"));
        }
    }

    @Test
    void restoreToAnotherLogAndId_openWindowsCloseThere_andEmittedOnesStayEmitted() throws InterruptedException {
        Topology windows = topology(input -> input.groupBy((key, value) -> key)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce(
                        String::concat,
                        Materialized.<String, String, WindowStore<Bytes, byte[]>>as("texts")
                                .withRetention(Duration.ofDays(1)))
                .toStream((window, text) -> window.key())
                .to("out", Produced.with(Serdes.String(), null)));
        write(harness, 61_000, "ann=d");
        runUntil(harness, windows, "app", () -> harness.read("out").size() == 2);
        Savepoint savepoint = save("saved");
        assertThat(savepoint.get(TEXTS, "ann"))
                .extracting(row -> row.windowStart().orElseThrow().toEpochMilli() + " " + row.value())
                .containsExactly("0 ac", "60000 d");

        try (var laptop = new AppHarness(directory.resolve("laptop"))) {
            laptop.createTopic("out", 1);
            Savepoints copy = Savepoints.of(laptop.settings("application.id", "copy"));
            assertThatThrownBy(() -> copy.restore(savepoint, RestoreOptions.defaults()))
                    .hasMessageContaining("Choose where to start");
            copy.restore(savepoint, FROM_THE_START);
            write(laptop, 2_000, "bob=late");
            write(laptop, 62_000, "ann=e");
            write(laptop, 130_000, "ann=f");
            runUntil(laptop, windows, "copy", () -> !laptop.read("out").isEmpty());

            assertThat(laptop.read("out")).containsExactly("ann=de@62000");
        }
    }

    @Test
    void anotherApplicationIsNamedLikeAnInternalTopic_topicIsSaved() throws InterruptedException {
        harness.runToEnd(topology(
                input -> input.repartition(Repartitioned.as("orders")).writeTo("orders-db", new InMemorySink<>())));
        harness.runToEnd(topology(input -> input.to("out")), "application.id", "app-orders");

        assertThat(save("saved").describe())
                .filteredOn(line -> line.startsWith("unread in app-orders-"))
                .hasSize(2);
    }

    @Test
    void savedAndRestoredTwiceWithoutARun_sinkContinues() throws InterruptedException {
        var database = new InMemorySink<String, String>();
        harness.runToEnd(writingTo(database));

        tool().restore(save("first"), OVERWRITING);
        tool().restore(save("second"), OVERWRITING);
        write(harness, 2_000, "ann=d");
        harness.runToEnd(writingTo(database));

        assertThat(database.records()).extracting(Record::value).containsExactlyInAnyOrder("a", "b", "c", "d");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void savedAgainBeforeTheSinkHasLeftItsFormerTopic_sinkContinues(boolean runsAfterTheSecondSavepoint)
            throws InterruptedException {
        var database = new InMemorySink<String, String>();
        harness.runToEnd(writingTo(database));
        Savepoint first = save("first");
        String topic = "app-db-to-sink-repartition";
        harness.log().topics().delete(topic);
        tool().restore(first, OVERWRITING);
        Savepoint second = save("second");
        if (runsAfterTheSecondSavepoint) {
            harness.runToEnd(writingTo(database));
        }
        harness.log().topics().delete(topic);

        tool().restore(second, OVERWRITING);
        write(harness, 2_000, "ann=d");
        harness.runToEnd(writingTo(database));

        assertThat(database.records()).extracting(Record::value).containsExactlyInAnyOrder("a", "b", "c", "d");
    }

    @Test
    void inputHasOtherPartitions_restoreIsRefusedAndChangesNothing() throws InterruptedException {
        harness.runToEnd(concatenation());
        try (var other = new AppHarness(directory.resolve("other"))) {
            other.createTopic("in", 4);

            assertThatThrownBy(() -> Savepoints.of(other.settings()).restore(save("saved"), FROM_THE_START))
                    .hasMessageContaining("has 4 partitions");

            assertThat(other.log().topics().names()).containsExactly("in");
        }
    }

    @Test
    void tableIsRestoredFromASourceThatTheOtherLogLacks_restoreIsRefused() throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.table("in", Materialized.as("texts"));
        harness.runToEnd(builder.build(harness.settings("topology.optimization", "all")));
        try (var other = new AppHarness(directory.resolve("other"))) {
            assertThatThrownBy(() -> Savepoints.of(other.settings()).restore(save("saved"), FROM_THE_START))
                    .hasMessageContaining("[texts] have their rows only in topic in");
        }
    }

    @Test
    void applicationRuns_createAndRestoreAreRefused() throws InterruptedException {
        harness.runToEnd(concatenation());
        Savepoint savepoint = save("saved");
        try (StreamsApp app = harness.app(concatenation(), harness.settings())) {
            app.start();

            assertThatThrownBy(() -> tool().restore(savepoint, OVERWRITING)).hasMessageContaining("while it runs");
        }
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("saved", "state");
    }

    @Test
    void restoreEndsBeforeAnyOfItsChanges_applicationRefusesToStartUntilItIsRepeated() throws InterruptedException {
        harness.runToEnd(concatenation());
        Savepoint savepoint = save("saved");
        var all = new AtomicInteger();
        harness.toolThatChecks(all::incrementAndGet).restore(savepoint, OVERWRITING);
        assertThat(all).hasValueGreaterThan(5);

        for (int changes = 1; changes < all.get(); changes++) {
            var left = new AtomicInteger(changes);
            assertThatThrownBy(() -> harness.toolThatChecks(() -> checkState(left.getAndDecrement() > 0, "killed"))
                            .restore(savepoint, OVERWRITING))
                    .hasMessage("killed");
            try (StreamsApp app = harness.app(concatenation(), harness.settings())) {
                assertThatThrownBy(app::start).hasMessageContaining("restore of a savepoint has not finished");
            }

            tool().restore(savepoint, RestoreOptions.defaults());

            assertThat(save("after " + changes).describe()).isEqualTo(savepoint.describe());
        }
    }

    @Test
    void anyFileIsDamagedCutOrMissing_isRefusedByName() throws Exception {
        harness.runToEnd(concatenation());
        Path saved = save("saved").directory();
        for (Path file : MoreFiles.listFiles(saved)) {
            byte[] whole = Files.readAllBytes(file);
            for (int index = 0; index < whole.length; index += 3) {
                byte[] damaged = whole.clone();
                damaged[index] ^= (byte) 0x40;
                for (byte[] content : List.of(damaged, Arrays.copyOf(whole, index))) {
                    Files.write(file, content);
                    assertThatThrownBy(() -> Savepoint.open(saved))
                            .isInstanceOf(SavepointException.class)
                            .hasMessageContaining(saved.toString());
                }
            }
            Files.delete(file);
            assertThatThrownBy(() -> Savepoint.open(saved))
                    .hasMessageContaining(file.getFileName().toString());
            Files.write(file, whole);
        }

        Files.writeString(saved.resolve("manifest"), "streamwright-savepoint\n\0\0\0\5 and more");
        assertThatThrownBy(() -> Savepoint.open(saved)).hasMessageContaining("savepoint format 5");
    }

    /** The sink commits the second batch, but its task never learns that, and the third stays unwritten. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sinkIsAheadOfItsCommittedOffset_eachRecordIsWrittenOnce(boolean isSavedAgainDuringItsFirstWrite)
            throws InterruptedException {
        var database = new InMemorySink<String, String>();
        harness.runToEnd(writingTo(database));
        var hasWritten = new AtomicBoolean();
        Topology failing = writingTo(partition -> {
            if (hasWritten.get()) {
                throw new ProducerRetriableTransactionException("the database is down");
            }
            SinkWriter<String, String> writer = database.open(partition);
            return writing(writer, (records, next) -> {
                writer.write(records, next);
                if (!records.isEmpty()) {
                    hasWritten.set(true);
                    throw new ProducerRetriableTransactionException("no response");
                }
            });
        });
        write(harness, 2_000, "ann=d", "ann=e");
        runUntil(harness, failing, "app", hasWritten::get);
        write(harness, 3_000, "ann=f", "bob=g");
        runUntil(harness, failing, "app", () -> harness.read("out").size() == 7);
        Savepoint savepoint = save("saved");
        assertThat(savepoint.describe()).anyMatch(line -> line.contains("to-sink") && line.contains("records=4"));

        tool().restore(savepoint, OVERWRITING);
        if (isSavedAgainDuringItsFirstWrite) {
            tool().restore(saveDuringAWriteThatFails(database, "ann=h"), OVERWRITING);
        } else {
            write(harness, 4_000, "ann=h");
        }
        harness.runToEnd(writingTo(database));
        harness.runToEnd(writingTo(database));

        assertThat(database.records())
                .extracting(Record::value)
                .containsExactlyInAnyOrder("a", "b", "c", "d", "e", "f", "g", "h");
        assertThat(database.records()).allMatch(record -> record.headers().toArray().length == 0);
    }

    private Savepoint saveDuringAWriteThatFails(InMemorySink<String, String> database, String input) {
        var isWriting = new AtomicBoolean();
        var outage = new CompletableFuture<Void>();
        Topology stuck = writingTo(partition -> writing(database.open(partition), (records, next) -> {
            isWriting.compareAndSet(false, !records.isEmpty());
            outage.join();
        }));
        try (StreamsApp app = harness.app(stuck, harness.settings())) {
            app.start();
            await().atMost(AppHarness.LONG).untilTrue(isWriting);
            int results = harness.read("out").size();
            write(harness, 4_000, input);
            await().atMost(AppHarness.LONG).until(() -> harness.read("out").size() > results);
            Savepoint saved = save("again");
            outage.completeExceptionally(new IllegalStateException("the database is gone"));
            AppHarness.awaitFailure(app);
            return saved;
        }
    }

    private static SinkWriter<String, String> writing(
            SinkWriter<String, String> opened, BiConsumer<List<Record<String, String>>, SinkPosition> write) {
        return new SinkWriter<>() {
            @Override
            public Optional<SinkPosition> position() {
                return opened.position();
            }

            @Override
            public void write(List<Record<String, String>> records, SinkPosition next) {
                write.accept(records, next);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void databaseIsEmptyAfterARestore_warnsOfTheEarlierResults(boolean isEmptied) throws InterruptedException {
        var database = new InMemorySink<String, String>();
        harness.runToEnd(writingTo(database));
        Savepoint savepoint = save("saved");
        write(harness, 2_000, "ann=d");
        harness.runToEnd(writingTo(database));
        tool().restore(savepoint, OVERWRITING);
        database.loseCommits(isEmptied ? 0 : 3);

        List<String> warnings = Warnings.of(
                SinkDelivery.class,
                () -> assertThatCode(() -> harness.runToEnd(writingTo(database)))
                        .doesNotThrowAnyException());

        assertThat(database.records()).hasSize(isEmptied ? 1 : 4);
        assertThat(warnings.stream().anyMatch(line -> line.contains("only the results after the restored savepoint")))
                .isEqualTo(isEmptied);
    }

    @Test
    void databaseIsEmptyAfterTwoRestoresWithoutAWrite_warnsOfTheEarlierResults() throws InterruptedException {
        harness.runToEnd(writingTo(new InMemorySink<>()));
        Savepoint first = save("first");
        harness.log().topics().delete("app-db-to-sink-repartition");
        tool().restore(first, OVERWRITING);
        Savepoint second = save("second");
        harness.log().topics().delete("app-db-to-sink-repartition");
        tool().restore(second, OVERWRITING);

        List<String> warnings = Warnings.of(
                SinkDelivery.class,
                () -> assertThatCode(() -> harness.runToEnd(writingTo(new InMemorySink<>())))
                        .doesNotThrowAnyException());

        assertThat(warnings).anyMatch(line -> line.contains("only the results after the restored savepoint"));
    }

    @Test
    void sinkHasResultsFromAfterTheSavepoint_isRefused() throws InterruptedException {
        var database = new InMemorySink<String, String>();
        harness.runToEnd(writingTo(database));
        Savepoint savepoint = save("saved");
        write(harness, 2_000, "ann=d");
        harness.runToEnd(writingTo(database));
        tool().restore(savepoint, OVERWRITING);

        try (StreamsApp app = harness.app(writingTo(database), harness.settings())) {
            app.start();
            assertThat(AppHarness.awaitFailure(app)).hasMessageContaining("savepoint");
        }
        assertThat(database.records()).hasSize(4);
    }

    @Test
    void rowsAreEdited_applicationContinuesFromThem() throws InterruptedException {
        harness.runToEnd(concatenation());
        Savepoint original = save("saved");
        try (SavepointEdit edit = original.edit(directory.resolve("edited"))) {
            edit.putAll(TEXTS, Map.of("eve", "e", "joe", "j")::forEach);
            edit.delete(TEXTS, "bob");
            edit.transform(TEXTS, Serdes.String(), row -> row.key().equals("joe") ? null : row.value() + "!");
            edit.commit();
        }

        tool().restore(Savepoint.open(directory.resolve("edited")), OVERWRITING);
        write(harness, 2_000, "ann=1", "bob=2", "eve=3");
        harness.runToEnd(concatenation());

        assertThat(rows(save("now"))).isEqualTo(Map.of("ann", "ac!1", "bob", "2", "eve", "e!3"));
        assertThat(rows(original)).isEqualTo(Map.of("ann", "ac", "bob", "b"));
    }

    @Test
    void storeIsNotPartitionedByItsKeys_putIsRefused() throws InterruptedException {
        harness.runToEnd(topology(input -> input.repartition(Repartitioned.streamPartitioner(
                        (topic, key, value, count) -> Optional.of(
                                Set.of((KeyPartitioner.partition(key.getBytes(UTF_8), count) + 1) % count))))
                .toTable(Materialized.as("texts"))));

        try (SavepointEdit edit = save("saved").edit(directory.resolve("edited"))) {
            assertThatThrownBy(() -> edit.put(TEXTS, "joe", "j")).hasMessageContaining("not partitioned by the hash");
            assertThatThrownBy(edit::commit).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void keyIsErased_noFileHasIt_andOtherKeysStayInEveryStore() throws Exception {
        Topology everyKind = topology(input -> {
            KTable<String, String> table = input.toTable(Materialized.as("texts"));
            KTable<String, String> versions = input.toTable(
                    Materialized.as(Stores.persistentVersionedKeyValueStore("versions", Duration.ofHours(1))));
            input.groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                    .count()
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
            input.groupByKey()
                    .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(MINUTE))
                    .count()
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
            input.leftJoin(
                    input.filter((key, value) -> false),
                    (left, right) -> left,
                    JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE));
            input.join(
                    versions,
                    (left, right) -> left,
                    Joined.<String, String, String>as("late").withGracePeriod(MINUTE));
            input.delay(Delayed.inEventTime(MINUTE));
            input.mapValuesAsync((key, value) -> new CompletableFuture<String>(), Async.as("stuck"));
            table.leftJoin(input.toTable(Materialized.as("right")), value -> value, (left, right) -> left)
                    .toStream()
                    .to("out");
        });
        write(harness, 1_000, "forgotten=x", "remembered=y");
        runUntil(
                harness,
                everyKind,
                "app",
                () -> harness.read("out").containsAll(List.of("forgotten=x@1000", "remembered=y@1000")));

        try (SavepointEdit edit = save("saved").edit(directory.resolve("edited"))) {
            Map<String, Long> erased = edit.erase("forgotten", new StringSerializer());
            Savepoint edited = edit.commit();

            assertThat(erased).hasSizeGreaterThanOrEqualTo(13);
            for (Path file : MoreFiles.listFiles(edited.directory())) {
                assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("forgotten");
            }
            try (SavepointEdit next = edited.edit(directory.resolve("next"))) {
                assertThat(next.erase("remembered", new StringSerializer())).isEqualTo(erased);
            }
        }
    }

    private Savepoints tool() {
        return Savepoints.of(harness.settings());
    }

    private Savepoint save(String name) {
        return Savepoint.open(tool().create(directory.resolve(name)).directory());
    }

    private static Map<String, String> rows(Savepoint savepoint) {
        ImmutableMap.Builder<String, String> rows = ImmutableMap.builder();
        savepoint.forEach(TEXTS, row -> rows.put(row.key(), row.value()));
        return rows.buildOrThrow();
    }

    private static Topology concatenation() {
        return topology(input -> input.groupByKey().reduce(String::concat, Materialized.as("texts")));
    }

    private static Topology writingTo(TransactionalSink<String, String> sink) {
        return topology(input -> {
            input.to("out");
            input.writeTo("db", sink);
        });
    }

    private static Topology topology(Consumer<KStream<String, String>> operators) {
        var builder = new StreamsBuilder();
        operators.accept(builder.stream("in"));
        return builder.build();
    }

    private static void write(AppHarness log, long timestamp, String... records) {
        log.write(
                "in",
                Stream.of(records)
                        .map(record -> record.split("=", 2))
                        .map(parts -> new ProducerRecord<>("in", null, timestamp, parts[0], parts[1]))
                        .toList());
    }

    private static void runUntil(AppHarness log, Topology topology, String id, Callable<Boolean> condition) {
        try (StreamsApp app = log.app(topology, log.settings("application.id", id, "watermark.idle.ms", "0"))) {
            app.start();
            await().atMost(AppHarness.LONG).until(condition);
        }
    }
}
