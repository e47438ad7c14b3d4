package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.repair.LogRepair;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.testing.LongRuns;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A committed offset meets a new topic of the same name. */
@Tag("broker")
final class RecreatedInputTest extends RestoreFixture {
    private static final String[] EARLIEST = {"consumer.auto.offset.reset", "earliest"};

    private final TopicPartition partition = new TopicPartition(input, 0);

    @Test
    @LongRuns.Only // the reader takes two checks, 5 s apart
    void recreatedDuringAPause_restartIsRefusedUntilAReset() throws Exception {
        connect(LogKind.KAFKA);
        writeOnes(10);
        try (StreamsApp app = app(sum(), "disk", EARLIEST)) {
            app.start();
            awaitCaughtUp(app);
            app.pause();
            recreateWith(30);
            app.resume();

            assertThat(AppHarness.awaitFailure(app)).hasStackTraceContaining("deleted and recreated");
        }

        assertRefused(sum(), "disk");
        resetToEarliest();
        assertThat(run(sum(), "disk", EARLIEST)).isEqualTo(Map.of("a", "30"));
    }

    @ParameterizedTest
    @EnumSource
    void recreatedBeforeACommit_restartOnAnyDiskIsRefusedUntilAReset(LogKind log) throws Exception {
        connect(log);
        String output = id + "-out";
        harness.createTopic(output, 1);
        writeOnes(10);
        var isProcessing = new CountDownLatch(1);
        var isRecreated = new CountDownLatch(1);
        var builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .peek((key, value) -> {
                    if (key.equals("last")) {
                        isProcessing.countDown();
                        assertThat(Uninterruptibles.awaitUninterruptibly(isRecreated, AppHarness.LONG))
                                .isTrue();
                    }
                })
                .to(output);
        Topology copy = builder.build();
        try (StreamsApp app = app(copy, "disk", EARLIEST)) {
            app.start();
            awaitCaughtUp(app);
            harness.write(input, "last", "1");
            assertThat(Uninterruptibles.awaitUninterruptibly(isProcessing, AppHarness.LONG))
                    .isTrue();
            recreateWith(30);
            isRecreated.countDown();
            await().atMost(AppHarness.LONG).until(() -> harness.read(output).size() > 10);
        }
        int before = harness.read(output).size();

        assertRefused(copy, "disk");
        assertRefused(copy, "empty");
        resetToEarliest();
        try (StreamsApp app = app(copy, "disk", EARLIEST)) {
            app.start();
            awaitCaughtUp(app);
        }

        assertThat(harness.read(output)).hasSize(before + 30);
    }

    @Test
    void offsetOutlivesItsTopic_isRefusedUntilAToolSetsIt() throws Exception {
        recreateBehindOffset(30);
        assertRefused(sum(), "disk");

        commit(new OffsetAndMetadata(0));

        assertThat(run(sum(), "disk")).isEqualTo(Map.of("a", "40"));
    }

    @Test
    void offsetBeyondTheNewEnd_followsTheResetPolicy_andIsRefusedWithoutOne() throws Exception {
        recreateBehindOffset(3);
        assertThat(failureOf(app(sum(), "disk"))).hasStackTraceContaining("deleted and recreated");

        try (StreamsApp app = app(sum(), "disk", EARLIEST)) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> committed().offset() == 4);
        }
        writeOnes(20);

        assertThat(run(sum(), "disk", EARLIEST)).isEqualTo(Map.of("a", "33"));
    }

    @Test
    void recreatedDuringTheRestore_stops() throws Exception {
        connect(LogKind.KAFKA);
        writeOnes(10);
        run(sum(), "disk");
        try (StreamsApp app = app(sum(), "empty", EARLIEST)) {
            app.setGlobalStateRestoreListener(new StateRestoreListener() {
                @Override
                public void onRestoreStart(TopicPartition changelog, String store, long start, long end) {}

                @Override
                public void onBatchRestored(TopicPartition changelog, String store, long end, long count) {}

                @Override
                public void onRestoreEnd(TopicPartition changelog, String store, long count) {
                    recreateWith(30);
                }
            });

            assertThat(failureOf(app)).hasStackTraceContaining("deleted and recreated");
        }
    }

    @ParameterizedTest
    @EnumSource
    void recreatedWhileStopped_isReadFromItsStart(LogKind log) throws Exception {
        connect(log);
        writeOnes(10);
        run(sum(), "disk");

        recreateWith(30);

        assertThat(run(sum(), "disk", EARLIEST)).isEqualTo(Map.of("a", "40"));
        writeOnes(1);
        assertThat(run(sum(), "disk", EARLIEST)).isEqualTo(Map.of("a", "41"));
    }

    @Test
    void recreatedBeforeItsFirstRecord_isNotRefused() throws Exception {
        connect(LogKind.KAFKA);
        try (StreamsApp app = app(sum(), "disk", EARLIEST)) {
            app.start();
            awaitCaughtUp(app);
            recreateWith(3);
            await().atMost(AppHarness.LONG).until(() -> !offsets().isEmpty());
        }

        assertThat(run(sum(), "disk", EARLIEST)).isEqualTo(Map.of("a", "3"));
    }

    @Test
    void offsetIsMirroredWithItsMetadata_continues() throws Exception {
        OffsetAndMetadata original = processTen();

        connect("embedded:" + directory.resolve("mirror"));
        writeOnes(30);
        commit(original);

        assertThat(run(sum(), "other")).isEqualTo(Map.of("a", "19")); // offset 10 had a marker
    }

    @Test
    void repairedLog_continues() throws Exception {
        processTen();
        closeLog();

        LogRepair.repair(directory.resolve("log"), directory.resolve("repaired"));
        harness = new AppHarness(directory, LogProviders.installed(), "embedded:" + directory.resolve("repaired"));
        writeOnes(1);

        assertThat(run(sum(), "disk")).isEqualTo(Map.of("a", "11"));
    }

    @Test
    void offsetOfKafkaStreams_continues() throws Exception {
        connect(LogKind.EMBEDDED);
        writeOnes(10);

        commit(new OffsetAndMetadata(4, CommittedTime.encode(0)));

        assertThat(run(sum(), "disk")).isEqualTo(Map.of("a", "6"));
    }

    @Test
    void savepointIsRestoredOntoACopyWithTheSameOffsets_continues() throws Exception {
        processTen();
        Savepoint saved = Savepoints.of(settings("disk")).create(directory.resolve("saved"));
        recreateWith(10);
        writeOnes(5);

        Savepoints.of(settings("disk"))
                .restore(saved, RestoreOptions.defaults().overwriting().startingAt(StartingPoint.shiftedBy(0)));

        assertThat(run(sum(), "disk")).isEqualTo(Map.of("a", "15"));
    }

    @Test
    void savepointOfARefusedApplication_isRefusedToo() throws Exception {
        recreateBehindOffset(30);
        Savepoint saved = Savepoints.of(settings("disk")).create(directory.resolve("saved"));

        Savepoints.of(settings("disk")).restore(saved, RestoreOptions.defaults().overwriting());

        assertRefused(sum(), "disk");
    }

    private OffsetAndMetadata processTen() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        writeOnes(10);
        run(sum(), "disk");
        return committed();
    }

    private void recreateBehindOffset(int records) throws InterruptedException {
        OffsetAndMetadata old = processTen();
        recreateWith(records);
        commit(old);
    }

    private void recreateWith(int records) {
        harness.log().topics().delete(input);
        await().atMost(AppHarness.LONG).until(() -> !offsets().containsKey(partition));
        harness.createTopic(input, 1);
        writeOnes(records);
    }

    private Map<TopicPartition, OffsetAndMetadata> offsets() {
        return Maps.filterKeys(harness.log().topics().lastCommittedOffsets(id), partition::equals);
    }

    private OffsetAndMetadata committed() {
        return Objects.requireNonNull(offsets().get(partition));
    }

    private void commit(OffsetAndMetadata offset) {
        try (EngineLog log = LogProviders.open(harness.address(), Map.of());
                GroupMembership member = log.join(id);
                TransactionalWriter writer = log.openWriter(new WriterOptions(id, AppHarness.LONG, AppHarness.LONG))) {
            writer.begin();
            writer.addOffsets(Map.of(partition, offset), member);
            assertThat(writer.commit()).succeedsWithin(AppHarness.LONG);
        }
    }

    private void resetToEarliest() {
        ApplicationReset.of(settings("disk"))
                .readingAllInputs(StartingPoint.earliest())
                .run();
    }

    private void assertRefused(Topology topology, String disk) {
        OffsetAndMetadata before = committed();
        assertThat(failureOf(app(topology, disk, EARLIEST)))
                .hasStackTraceContaining("topic " + input + " was deleted and recreated")
                .hasStackTraceContaining("streamwright reset --to-earliest");
        assertThat(committed()).isEqualTo(before);
    }

    private static Throwable failureOf(StreamsApp app) {
        try (app) {
            app.start();
            return AppHarness.awaitFailure(app);
        }
    }
}
