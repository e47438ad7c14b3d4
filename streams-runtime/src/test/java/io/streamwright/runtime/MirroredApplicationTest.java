package io.streamwright.runtime;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.replay.DeadLetter.Status;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An application moves to a copy of its log, as MirrorMaker 2 makes one: with other topic ids, without transaction markers, and with
 * translated offsets that keep their metadata.
 */
final class MirroredApplicationTest {
    private AppHarness original;
    private AppHarness mirror;

    @BeforeEach
    void openLogs(@TempDir Path directory) {
        original = open(directory.resolve("original"));
        mirror = open(directory.resolve("mirror"));
        List.of("in", "dead").forEach(topic -> original.createTopic(topic, 1));
    }

    private static AppHarness open(Path directory) {
        return new AppHarness(directory, LogProviders.installed(), "embedded:" + directory.resolve("log"));
    }

    @AfterEach
    void closeLogs() {
        original.close();
        mirror.close();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, true"})
    void deadLetterWaited_stillWaits_andCountsOnceAfterAQuestion(boolean repartitions, boolean wasResetBefore)
            throws InterruptedException {
        var before = new SummingApp(original, "app", "in", "dead", repartitions);
        var after = new SummingApp(mirror, "app", "in", "dead", repartitions);
        original.write("in", "ann", "1");
        before.run();
        if (wasResetBefore) {
            ApplicationReset.of(before.settings)
                    .readingAllInputs(StartingPoint.earliest())
                    .run();
        }
        original.write("in", "ann", "10", "ann", "100");
        before.run();
        copy();
        after.isFixed = true;
        after.run();

        assertThat(after.statuses()).containsExactly(Status.WAITING);
        assertThatThrownBy(after::replay).hasMessageContainingAll("another cluster", "--accept lost-history");
        after.queue().accepting("lost-history").replay(any -> true);
        after.run();

        assertThat(after.sum()).isEqualTo(111);
        assertThat(after.statuses()).containsExactly(Status.REPLAYED);
    }

    @Test
    void deadLetterWasReplayed_isNotReplayedAgain() throws InterruptedException {
        var before = new SummingApp(original, "app", "in", "dead", true);
        var after = new SummingApp(mirror, "app", "in", "dead", true);
        original.write("in", "ann", "1", "ann", "100");
        before.run();
        before.sumAfterFixAndReplay();

        copy();

        assertThat(after.statuses()).containsExactly(Status.REPLAYED);
    }

    @Test
    void skippedRowHasAnotherOffset_doesNotSupersedeItself() throws InterruptedException {
        var before = new SummingApp(original, "app", "in", "dead", false);
        var after = new SummingApp(mirror, "app", "in", "dead", false);
        original.write("in", "ann", "1");
        original.write("in", "ann", "100");
        loadTable(original, before);
        copy();
        after.isFixed = true;

        assertThat(after.statuses()).containsExactly(Status.UNORDERED);
        after.queue().accepting("lost-history").accepting("unordered-rows").replay(any -> true);
        loadTable(mirror, after);

        assertThat(after.sum()).isEqualTo(100);
    }

    private static void loadTable(AppHarness log, SummingApp of) throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .peek((key, number) -> checkState(of.isFixed || !number.equals("100")))
                .toTable(Materialized.as("rows"))
                .toStream()
                .to("app-sums");
        try (StreamsApp app = log.app(builder.build(), of.settings)) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
    }

    private void copy() {
        Map<TopicPartition, OffsetAndMetadata> committed =
                original.log().topics().lastCommittedOffsets("app");
        Map<TopicPartition, OffsetAndMetadata> translated = new HashMap<>();
        for (String topic : original.log().topics().names()) {
            TopicSpec spec = original.log().topics().describe(topic).orElseThrow();
            mirror.log().topics().createIfMissing(spec);
        }
        try (GroupMembership member = mirror.log().join("app");
                TransactionalWriter writer = new ApplicationLog("mirror", mirror.log()).openWriter()) {
            writer.begin();
            for (String topic : original.log().topics().names()) {
                var partition = new TopicPartition(topic, 0);
                List<ConsumerRecord<byte[], byte[]>> records = original.readBytes(topic);
                records.forEach(record -> writer.append(
                        partition,
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        record.headers().toArray()));
                OffsetAndMetadata offset = committed.get(partition);
                if (offset != null) {
                    long read = records.stream()
                            .filter(record -> record.offset() < offset.offset())
                            .count();
                    translated.put(partition, new OffsetAndMetadata(read, offset.metadata()));
                }
            }
            writer.addOffsets(translated, member);
            assertThat(writer.commit()).succeedsWithin(AppHarness.LONG);
        }
    }
}
