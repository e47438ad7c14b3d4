package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.Topology;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task commits the offsets of aborted records too, so that their deletion is not taken for lost input. */
final class AbortedInputTest {
    private static final TopicPartition INPUT = new TopicPartition("in", 0);

    @TempDir
    private Path directory;

    private AppHarness harness;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        harness.write("in", "a", "1");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void inputEndsInAnAbortedTransaction_runningTaskCommitsTheEndOffset() throws InterruptedException {
        try (StreamsApp app = startAndReadAbortedInput()) {
            await().atMost(Duration.ofSeconds(10)).until(this::committedOffset, offset -> offset == endOffset());
            assertThat(app.state()).isEqualTo(StreamsApp.State.RUNNING);
        }
    }

    @Test
    void abortedInputIsDeletedAfterAClose_restartContinues() throws InterruptedException {
        startAndReadAbortedInput().close();
        harness.log().topics().deleteRecordsBefore(Map.of(INPUT, endOffset()));
        harness.write("in", "c", "3");

        harness.runToEnd(copy());

        assertThat(harness.read("out")).containsExactly("a=1@0", "c=3@0");
    }

    private StreamsApp startAndReadAbortedInput() throws InterruptedException {
        StreamsApp app = harness.app(copy(), harness.settings());
        app.start();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        try (TransactionalWriter writer =
                harness.log().openWriter(new WriterOptions("aborting", AppHarness.LONG, AppHarness.LONG))) {
            writer.begin();
            long before = endOffset();
            await().pollInSameThread().atMost(AppHarness.LONG).until(() -> {
                writer.append(INPUT, 0, null, new byte[300_000], LogRecord.NO_HEADERS); // until a batch is sent
                return endOffset() > before;
            });
            writer.abort().join();
        }
        await().atMost(AppHarness.LONG)
                .until(() ->
                        harness.log().topics().stableOffsets(List.of(INPUT)).get(INPUT) == endOffset());
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        return app;
    }

    private long endOffset() {
        return harness.log().topics().endOffsets(List.of(INPUT)).get(INPUT);
    }

    private long committedOffset() {
        return harness.log()
                .topics()
                .committedOffsets("app", List.of(INPUT))
                .get(INPUT)
                .offset();
    }

    private static Topology copy() {
        return new Topology().addSource("source", "in").addSink("sink", "out", "source");
    }
}
