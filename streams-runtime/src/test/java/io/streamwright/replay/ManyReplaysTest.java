package io.streamwright.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.streamwright.StreamsBuilder;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.replay.Replay;
import io.streamwright.change.replay.ReplayState;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.runtime.RestoreFixture;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.LongRuns;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replays one record after many others, which had all been queued at once. Run it with {@code -Xmx128m}. */
@LongRuns.Only
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ManyReplaysTest extends RestoreFixture {
    private static final int PAST_REPLAYS = 2_000_000;
    private static final int PER_TRANSACTION = 10_000;

    @Test
    void longPast_commandAndInstanceFitTheHeap() throws InterruptedException {
        connect(LogKind.EMBEDDED);
        List.of("dead", "out").forEach(topic -> harness.createTopic(topic, 1));
        Properties settings = settings(
                "disk",
                "errors.dead.letter.queue.topic.name",
                "dead",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());
        harness.write(input, "key", "ff");
        parseInput(settings, 10);
        var topic = new ReplayTopic(id);
        harness.createTopic(topic.name(), 1);
        var record = new LogRecord(0, 0, null, null, LogRecord.NO_HEADERS);
        writePast(
                topic,
                topic.encode(
                        new Replay(HashCode.fromInt(0), new TopicPartition(input, 0), 0, record, "", "", false, 0),
                        false));
        writePast(topic, ReplayTopic.encode(ReplayState.APPLIED));

        assertThat(DeadLetterQueue.of(settings).replay(any -> true)).isOne();
        parseInput(settings, 16);

        assertThat(harness.read("out")).singleElement().asString().startsWith("key=255");
    }

    private void writePast(ReplayTopic topic, byte[] entry) {
        try (TransactionalWriter writer =
                harness.log().openWriter(new WriterOptions("past", Duration.ofMinutes(1), Duration.ofMinutes(1)))) {
            for (int first = 0; first < PAST_REPLAYS; first += PER_TRANSACTION) {
                writer.begin();
                for (int number = first; number < first + PER_TRANSACTION; number++) {
                    writer.append(
                            topic.partition(),
                            Clock.system().nowMs(),
                            Hashing.sha256().hashInt(number).asBytes(),
                            entry,
                            LogRecord.NO_HEADERS);
                }
                ApplicationLog.commit(writer);
            }
        }
    }

    private void parseInput(Properties settings, int radix) throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .mapValues(value -> String.valueOf(Integer.parseInt(value, radix)))
                .to("out");
        try (StreamsApp app = harness.app(builder.build(), settings)) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(5))).isTrue();
        }
    }
}
