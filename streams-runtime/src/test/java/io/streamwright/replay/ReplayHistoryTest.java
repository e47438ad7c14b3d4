package io.streamwright.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.runtime.SummingApp;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** 1, 10 and 100 are summed, and the 100 fails. Whatever happens around its replay, the sum becomes 111. */
@Tag("slow")
final class ReplayHistoryTest {
    private static final String LEDGER = "app-streamwright-replayed";

    private static final String HISTORY = DeploymentTopic.nameFor("app");

    private Path directory;
    private AppHarness harness;
    private SummingApp app;
    private int savepoints;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path temporary) {
        directory = temporary;
        harness = new AppHarness(directory);
        List.of("in", "dead").forEach(topic -> harness.createTopic(topic, 1));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @CsvSource({
        "save fail restore run",
        "save fail restore fix run",
        "save fail restore",
        "fail reset run",
        "fail reset fix run",
        "fail wipe reset fix run",
        "fail reset run reset run",
        "fail save restore",
        "fail save fix replay run restore",
        "fail save reset fix run restore",
        "fail fix replay save run restore",
        "fail save fix replay run save restoreFirst replay run restore",
        "save fail save restoreFirst fix run restore",
        "fail replay run replay run",
        "fail rescale",
        "fail fix replay run rescale",
        "save fail restore run rescale",
        "save forgetHistory fail restore run",
        "save forgetHistory fail restore fix run",
        "fail asEarlierRelease",
        "fail asEarlierRelease rescale",
        "fail asEarlierRelease reset run",
        "save fail asEarlierRelease restore fix run",
        "fail fix copy run asEarlierRelease rescale",
        "save fail replay run restore run",
        "fail replay run reset run",
        "fail fix replay reset",
        "fail fix replay run reset"
    })
    void recordFailsInAnInputOrBehindARepartition_countsOnce(String steps) throws InterruptedException {
        play(false, steps);
        assertThat(app.sumAfterFixAndReplay()).as("in the input").isEqualTo(111);

        closeLog();
        createTopics(directory.resolve("second"));
        play(true, steps);
        assertThat(app.sumAfterFixAndReplay()).as("behind the repartition").isEqualTo(111);
    }

    @Test
    void commandIsToldNoTopicIds_recordThatFailsAfterARestoreIsReplayed() throws InterruptedException {
        play(false, "save restore fail fix");

        queueWithoutTopicIds().accepting("lost-history").replay(any -> true);
        app.run();

        assertThat(app.sum()).isEqualTo(111);
    }

    @Test
    void commandIsToldNoTopicIds_asksWhetherAnotherToolHasReset() throws InterruptedException {
        play(false, "fail fix resetWithoutEntry run");

        assertThatThrownBy(() -> queueWithoutTopicIds().replay(any -> true)).hasMessageContaining("lost-history");
        app.run();

        assertThat(app.sum()).isEqualTo(111);
    }

    private DeadLetterQueue queueWithoutTopicIds() {
        var user = new RestrictedLog();
        user.hasTopicIds = false;
        return DeadLetterQueue.of(app.settings, user.around(LogProviders.installed()));
    }

    @Test
    void anotherToolResetsAfterAReplayBehindARepartition_countsOnce() throws InterruptedException {
        play(true, "fail resetWithoutEntry run replay run resetWithoutEntry run");

        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);
    }

    @ParameterizedTest
    @CsvSource({
        "fail fix replay save run restore, false",
        "fail fix replay rescale, false",
        "fail fix replay rescale, true"
    })
    void recordIsStillQueued_needsNoFurtherReplay(String steps, boolean repartitions) throws InterruptedException {
        play(repartitions, steps + " run");

        assertThat(app.sum()).isEqualTo(111);
    }

    @Test
    void queuedRecordIsRestoredUnderAnotherId_countsThere() throws InterruptedException {
        play(true, "fail replay save");
        var other = new SummingApp(harness, "other", "in", "dead", true);

        Savepoints.of(other.settings).restore(saved(1), RestoreOptions.defaults());

        assertThat(other.sumAfterFixAndReplay()).isEqualTo(111);
    }

    @ParameterizedTest
    @CsvSource({"fail fix replay run", "fail fix replay run rescale"})
    void topicOfReplaysIsDeleted_replayIsRefused(String steps) throws InterruptedException {
        play(false, steps);
        harness.log().topics().delete(new ReplayTopic("app").name());

        assertThatThrownBy(app::replay).hasMessageContaining("--accept lost-history");
    }

    @ParameterizedTest
    @CsvSource({"save fail copy", "save fail copy asEarlierRelease"})
    void originalAndCopyWouldBeReadAgain_isRefusedUntilAccepted(String steps) throws InterruptedException {
        play(false, steps);

        assertThatThrownBy(() -> step("restore")).hasMessageContaining("--accept-replayed");
        assertThatThrownBy(() -> step("reset")).hasMessageContaining("--accept-replayed");
        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);

        Savepoints.of(app.settings)
                .restore(saved(1), RestoreOptions.defaults().overwriting().acceptingReplayed());
        reset().acceptingReplayed().run();
        assertThat(app.sumAfterFixAndReplay()).isEqualTo(211);
    }

    @ParameterizedTest
    @CsvSource({
        "fail fix copy save forgetLedger",
        "fail fix copy save forgetLedger save run",
        "fail fix copy save expireLedger",
        "fail fix copy save run rescale forgetLedger run",
        "fail reset fix run forgetHistory",
        "fail reset fix run expireHistory",
        "fail resetWithoutEntry fix run",
        "fail reset forgetHistory fix run rescale",
        "fail fix copy save run forgetLedger forgetHistory",
        "save fail restore fix run forgetHistory",
        "fail fix copy save run forgetLedger rescaleRegardless run"
    })
    void ledgerHasLostEntries_replayIsRefusedUntilAccepted(String steps) throws InterruptedException {
        play(false, steps);

        assertThatThrownBy(app::replay).hasMessageContainingAll(HISTORY, "--accept lost-history");
        app.run();
        assertThat(app.sum()).isEqualTo(111);
        assertThat(app.queue().accepting("lost-history").replay(any -> true)).isOne();
    }

    @Test
    void ledgerHasLostACopy_repairsAreRefused_andTheListWarns() throws InterruptedException {
        play(false, "save fail fix copy save run forgetLedger");

        for (String command : List.of("reset", "restore", "rescale")) {
            assertThatThrownBy(() -> step(command), command).hasMessageContaining("--accept lost-history");
        }
        assertThat(app.statuses()).containsExactly(Status.WAITING);
        assertThat(app.warnings).last().asString().contains(LEDGER, "has lost entries");
    }

    @Test
    void recordedResetReadsNothingAgain_recordIsReplayed() throws InterruptedException {
        play(false, "fail wipe run wipe");

        assertThat(app.sumAfterFixAndReplay()).isEqualTo(100);
    }

    @Test
    void historyIsDeleted_theListWarns() throws InterruptedException {
        play(false, "fail resetWithoutEntry fix run");

        assertThat(app.statuses()).containsExactly(Status.WAITING);
        assertThat(app.warnings).singleElement().asString().startsWith("some records failed before");
    }

    @Test
    void ledgerOfAnotherApplicationIsDeleted_itsCopyIsNotRepeated() throws InterruptedException {
        play(false, "save fail copy save forgetLedger");
        var other = new SummingApp(harness, "other", "in", "dead", false);

        assertThatThrownBy(() -> Savepoints.of(other.settings).restore(saved(1), RestoreOptions.defaults()))
                .hasMessageContainingAll(LEDGER, "--accept lost-history");
    }

    @Test
    void recordFailsOnlyInAnotherApplication_isLeftOutWithTheReason() throws InterruptedException {
        play(false, "fix fail");
        new SummingApp(harness, "other", "in", "dead", false).run();

        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);
        assertThat(app.warnings).singleElement().asString().contains("another application");
    }

    @Test
    void recordFailsInTwoApplications_eachReplaysItForItself() throws InterruptedException {
        play(false, "fail");
        var other = new SummingApp(harness, "other", "in", "dead", false);
        other.run();

        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);
        assertThat(other.statuses()).containsExactly(Status.OTHER_APPLICATION, Status.WAITING);
        assertThat(other.sumAfterFixAndReplay()).isEqualTo(111);
        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);
        assertThat(harness.read("in")).hasSize(3);
    }

    @Test
    void rewindWouldReadTheCopyOfAnotherApplication_isRefused() throws InterruptedException {
        play(false, "save fail save");
        var other = new SummingApp(harness, "other", "in", "dead", false);
        other.run();
        copy(other);

        assertThatThrownBy(() -> step("reset")).hasMessageContainingAll("application other", "--accept-replayed");
        assertThatThrownBy(() -> step("restoreFirst")).hasMessageContaining("application other");
        step("restore");
        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);
    }

    @Test
    void replayDuringAReset_isRefused() throws InterruptedException {
        play(false, "fail");

        DisturbedReset.run(reset(), "app", harness.log(), this::assertReplayAwaitsReset);

        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);
    }

    @Test
    void fencedReset_saysHowToFinish() throws InterruptedException {
        play(false, "fail");
        Runnable fence =
                () -> new ApplicationLog("app", harness.log()).openWriter().close();

        assertThatThrownBy(() -> DisturbedReset.run(reset(), "app", harness.log(), fence))
                .hasMessageContaining("Run the reset again");
        assertReplayAwaitsReset();
        step("reset");
        assertThat(app.sumAfterFixAndReplay()).isEqualTo(111);
    }

    private void assertReplayAwaitsReset() {
        assertThatThrownBy(app::replay).hasMessageContaining("a reset has not finished");
    }

    @Test
    void deadLetterDoesNotRuleOutEffects_replayWarns() throws InterruptedException {
        play(false, "fail asEarlierRelease replay");

        assertThat(app.warnings)
                .singleElement()
                .asString()
                .contains("1 of the records may have left effects", "asynchronous call");
    }

    @Test
    void derivedResultNamesAnInput_isNotReplayed() throws InterruptedException {
        play(false, "fail");
        rewrite("dead", record -> {
            record.headers().add(DeadLetterHeaders.FAILED, "derived".getBytes(UTF_8));
            return record.value();
        });

        assertThat(app.replay()).isZero();
        assertThat(app.statuses()).containsExactly(Status.DERIVED);
        assertThat(app.warnings).singleElement().asString().contains("derived result");
    }

    @Test
    void twoReplaysIntoARunningApplication_eachRecordCountsOnce() throws InterruptedException {
        var summing = new SummingApp(harness, "app", "in", "dead", true);
        harness.write(
                "in",
                IntStream.range(0, 1_010)
                        .boxed()
                        .flatMap(any -> Stream.of("ann", "100"))
                        .toArray(String[]::new));
        try (StreamsApp running = summing.start()) {
            assertThat(running.awaitCaughtUp(AppHarness.LONG)).isTrue();
            summing.isFixed = true;

            DeadLetterQueue overtaken = summing.queue()
                    .withProgress(line -> assertThat(summing.replay()).isEqualTo(10));
            assertThatThrownBy(() -> overtaken.replay(any -> true)).hasMessageContaining("another command");

            assertThat(running.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
        assertThat(summing.sum()).isEqualTo(101_000);
    }

    private void play(boolean repartitions, String steps) throws InterruptedException {
        savepoints = 0;
        app = new SummingApp(harness, "app", "in", "dead", repartitions);
        harness.write("in", "ann", "1");
        app.run();
        for (String step : Splitter.on(' ').split(steps)) {
            step(step);
        }
    }

    private void step(String name) throws InterruptedException {
        Savepoints tool = Savepoints.of(app.settings);
        switch (name) {
            case "fail" -> {
                harness.write("in", "ann", "10", "ann", "100");
                app.run();
            }
            case "run" -> app.run();
            case "fix" -> app.isFixed = true;
            case "replay" -> app.replay();
            case "copy" -> copy(app);
            case "save" -> tool.create(directory.resolve("saved-" + ++savepoints));
            case "restore" ->
                tool.restore(saved(savepoints), RestoreOptions.defaults().overwriting());
            case "restoreFirst" ->
                tool.restore(saved(1), RestoreOptions.defaults().overwriting());
            case "reset" -> reset().run();
            case "wipe" -> ApplicationReset.of(app.settings).run();
            case "rescale" -> tool.rescale(Rescaling.to(5), directory);
            case "forgetLedger" -> harness.log().topics().delete(LEDGER);
            case "forgetHistory" -> harness.log().topics().delete(DeploymentTopic.nameFor("app"));
            case "resetWithoutEntry" -> {
                reset().run();
                step("forgetHistory");
            }
            case "expireLedger" -> expire(LEDGER);
            case "expireHistory" -> expire(HISTORY);
            case "rescaleRegardless" -> tool.rescale(Rescaling.to(5).accepting("lost-history"), directory);
            case "asEarlierRelease" -> asEarlierRelease();
            default -> throw new IllegalArgumentException(name);
        }
    }

    private void expire(String topic) {
        harness.log()
                .topics()
                .deleteRecordsBefore(harness.log().topics().endOffsets(Set.of(new TopicPartition(topic, 0))));
    }

    /** Replays as earlier releases did: into the record's own topic, with an entry in the ledger. */
    private void copy(SummingApp failed) {
        TopicPartition ledger = LedgerTopic.of(failed.settings.getProperty("application.id"));
        harness.createTopic(ledger.topic(), 1);
        try (TransactionalWriter writer = new ApplicationLog("test", harness.log()).openWriter()) {
            writer.begin();
            failed.queue().forEach(letter -> {
                LogRecord record = letter.record();
                TopicPartition source = letter.source().orElseThrow();
                var headers = new DeadLetterHeaders(record.headers());
                String entry = Joiner.on(' ')
                        .join(
                                "copy",
                                source.topic(),
                                source.partition(),
                                letter.sourceOffset(),
                                headers.text(DeadLetterHeaders.TOPIC_ID),
                                0);
                if (letter.status() == Status.WAITING) {
                    writer.append(source, record.timestamp(), record.key(), record.value(), LogRecord.NO_HEADERS);
                    writer.append(
                            ledger,
                            System.currentTimeMillis(),
                            headers.inputId(record.timestamp(), record.key(), record.value())
                                    .asBytes(),
                            entry.getBytes(UTF_8),
                            LogRecord.NO_HEADERS);
                }
            });
            writer.commit().join();
        }
    }

    private Savepoint saved(int number) {
        return Savepoint.open(directory.resolve("saved-" + number));
    }

    private ApplicationReset reset() {
        return ApplicationReset.of(app.settings).readingAllInputs(StartingPoint.earliest());
    }

    /** Earlier releases added only the operator to a dead letter, and only input ids to the ledger, whose id they did not record. */
    private void asEarlierRelease() {
        rewrite("dead", record -> {
            Stream.of(record.headers().toArray())
                    .map(Header::key)
                    .filter(name -> name.startsWith("__streamwright") && !name.endsWith("operator"))
                    .forEach(record.headers()::remove);
            return record.value();
        });
        if (harness.log().topics().names().contains(LEDGER)) {
            rewrite(LEDGER, record -> new String(record.value(), UTF_8).startsWith("copy") ? new byte[0] : null);
        }
        rewrite(HISTORY, entry -> new String(entry.key(), UTF_8).startsWith("/history/") ? null : entry.value());
    }

    /** Recreates a topic with other values, and without the records that get null. */
    private void rewrite(String topic, Function<ConsumerRecord<byte[], byte[]>, byte[]> newValue) {
        List<ConsumerRecord<byte[], byte[]>> records = harness.readBytes(topic);
        harness.log().topics().delete(topic);
        harness.createTopic(topic, 1);
        try (TransactionalWriter writer = new ApplicationLog("test", harness.log()).openWriter()) {
            writer.begin();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                byte[] value = newValue.apply(record);
                if (value != null) {
                    writer.append(
                            new TopicPartition(topic, 0),
                            record.timestamp(),
                            record.key(),
                            value,
                            record.headers().toArray());
                }
            }
            writer.commit().join();
        }
    }
}
