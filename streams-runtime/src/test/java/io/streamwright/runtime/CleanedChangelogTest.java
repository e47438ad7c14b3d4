package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.repair.LogRepair;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.state.KeyValueStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applications on an embedded log that compacts, deletes and is repaired. */
@Tag("broker")
final class CleanedChangelogTest extends RestoreFixture {
    @Test
    void removedTombstone_rebuildsOnlyTheStoresThatMissedIt() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        StreamsBuilder builder = new StreamsBuilder();
        builder.table(
                input,
                Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as(STORE)
                        .withLoggingEnabled(Map.of("delete.retention.ms", "1", "max.compaction.lag.ms", "1")));
        Topology table = builder.build();
        Topology global = globalTable(changelog.topic());
        harness.write(input, "a", "1", "b", "1");
        run(table, "old");
        run(global, "global", "application.id", "global");
        harness.write(input, List.of(new ProducerRecord<String, String>(input, 0, 9L, "a", null)));
        run(table, "current");

        await().atMost(AppHarness.LONG)
                .until(() -> harness.read(changelog.topic()).size() == 1);

        assertThat(run(global, "global", "application.id", "global")).isEqualTo(Map.of("b", "1"));
        assertThat(restoredRecords(table, "old")).isEqualTo(1);
        assertThat(restoredRecords(table, "current")).isZero();
    }

    private long restoredRecords(Topology table, String disk) throws InterruptedException {
        AtomicLong restored = new AtomicLong();
        try (StreamsApp app = app(table, disk)) {
            app.setGlobalStateRestoreListener(new StateRestoreListener() {
                @Override
                public void onRestoreStart(TopicPartition partition, String store, long start, long end) {}

                @Override
                public void onBatchRestored(TopicPartition partition, String store, long end, long records) {
                    restored.addAndGet(records);
                }

                @Override
                public void onRestoreEnd(TopicPartition partition, String store, long records) {}
            });
            app.start();
            assertThat(rows(app, STORE)).isEqualTo(Map.of("b", "1"));
        }
        return restored.get();
    }

    @Test
    void repairedLog_continuesExactly_withAStoreThatIsAheadOfIt() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        writeOnes(3);
        run(sum(), "disk");
        leaveTransactionOpen(
                harness.log().openWriter(new WriterOptions("open", AppHarness.LONG, AppHarness.LONG)), changelog);
        harness.log().topics().backup(directory.resolve("earlier"));
        harness.log()
                .openWriter(new WriterOptions("open", AppHarness.LONG, AppHarness.LONG))
                .close();
        writeOnes(10);
        run(sum(), "disk");
        closeLog();

        LogRepair.repair(directory.resolve("earlier"), directory.resolve("repaired"));

        harness = new AppHarness(directory, LogProviders.installed(), "embedded:" + directory.resolve("repaired"));
        writeOnes(1);
        assertThat(run(sum(), "disk")).isEqualTo(Map.of("a", "4"));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void topicDeletedUnderARunningApplication_stopsIt(boolean isInput, boolean isRecreated)
            throws InterruptedException {
        connect(LogKind.EMBEDDED);
        String topic = isInput ? input : changelog.topic();
        writeOnes(3);
        try (StreamsApp app = app(sum(), "disk", "task.timeout.ms", "0", "retry.backoff.ms", "1")) {
            app.start();
            awaitCaughtUp(app);

            harness.log().topics().delete(topic);
            if (isRecreated) {
                harness.createTopic(topic, 1);
            }
            if (!isInput) {
                writeOnes(1);
            }

            await().atMost(AppHarness.LONG).until(app::state, StreamsApp.State.ERROR::equals);
            assertThat(String.valueOf(app.failure())).contains(topic);
        }
    }
}
