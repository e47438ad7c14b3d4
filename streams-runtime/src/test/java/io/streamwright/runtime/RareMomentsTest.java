package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts and commands at moments that few seeds of the simulation meet. */
@Tag("slow")
final class RareMomentsTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private SimulatedApp app;

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void oneUnnamedSumHasNoRowAndNoDeploymentIsRecorded_unchangedCodeStartsAgain() {
        KStream<String, Long> in = builder.stream("in");
        in.groupByKey().reduce(Long::sum).toStream().to("out");
        in.filter((key, value) -> value > 1)
                .groupByKey()
                .reduce(Long::sum)
                .toStream()
                .to("out");
        create();
        hideDeploymentTopic();
        runWith("a", 1);

        runWith("a", 2);

        assertThat(app.read("out")).extracting(TestRecord::value).containsExactly(1L, 2L);
    }

    @Test
    void savepointPrecedesTheFirstCommitInAnUnrecordedIntermediateTopic_restoreAsks() {
        builder.stream("in").to("mid");
        builder.stream("mid").groupByKey().count().toStream().to("out");
        create();
        hideDeploymentTopic();
        app.cluster().holdFetches(partition -> partition.topic().equals("mid"), 4_000);
        runWith("a", 1);
        Savepoint saved = app.savepoints().create(directory.resolve("savepoint"));
        runWith("a", 2);

        assertThatThrownBy(() -> app.savepoints()
                        .restore(saved, RestoreOptions.defaults().overwriting().withIntermediateTopics(Set.of("mid"))))
                .hasMessageContaining("--accept lose-unread:mid");
    }

    @Test
    void entryOfACommandLacksItsMarker_startIsPlacedBehindIt() {
        builder.stream("in").to("out");
        create();
        for (TopicPartition history : List.of(LedgerTopic.of("app"), DeploymentTopic.partitionOf("app"))) {
            app.createTopic(history.topic(), 1);
            app.cluster().holdForeignTransaction(app.cluster().partition(history), 1_000);
        }

        assertThat(LedgerTopic.highWatermark(app.cluster().topics(), "app")).isOne();
        assertThat(DeploymentTopic.highWatermark(app.cluster().topics(), "app")).isOne();
    }

    @Test
    void crashWhileWindowsAreEmitted_isRescaledAfterAnotherRun() {
        int keys = 200;
        builder.stream("in")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count()
                .toStream((window, count) -> window.key())
                .peek((key, count) -> app.cluster().timeline().spend(50))
                .to("out");
        create();
        IntStream.range(0, keys).forEach(key -> write("k" + key, 1));
        write("closing", 100);
        app.deploy(app.blueprint());
        app.interruptWhen(() -> !app.read("out").isEmpty() || app.elapsedMs() > 30_000);
        app.stop(true);

        assertThatThrownBy(() -> app.savepoints().rescale(Rescaling.to(2), directory))
                .hasMessageEndingWith("Run the application until it is idle");

        app.deploy(app.blueprint());
        app.runUntilQuiet(3_000);
        app.stop(false);
        app.savepoints().rescale(Rescaling.to(2), directory);
        runWith("closing", 102);
        assertThat(app.read("out")).extracting(TestRecord::key).hasSize(keys).doesNotHaveDuplicates();
    }

    private void create() {
        app = new SimulatedApp(builder.build(), new Properties(), directory, 0);
        List.of("in", "mid", "out").forEach(topic -> app.createTopic(topic, 1));
    }

    private void hideDeploymentTopic() {
        app.runAs(new RestrictedLog().without(topic -> topic.contains("-streamwright-")));
    }

    private void runWith(String key, long timestampMs) {
        write(key, timestampMs);
        app.deploy(app.blueprint());
        app.runFor(3_000);
        app.stop(false);
    }

    private void write(String key, long timestampMs) {
        app.write(List.of(new ProducerRecord<>("in", null, timestampMs, key, 1L)));
    }
}
