package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.replay.DeadLetter.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A dead letter fits its topic, and its replay writes the whole record or nothing. */
@Tag("slow")
final class DeadLetterSizeTest {
    private static final TopicPartition IN = new TopicPartition("in", 0);

    private AppHarness harness;
    private SummingApp app;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        app = new SummingApp(harness, "app", "in", "dead", false);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @CsvSource({
        "1048588, 3, 3, 3, ''",
        "1048588, 3, 400000, 3, text",
        "1048588, 3, 1047500, 3, text",
        "1048588, 3, 1048300, 3, record",
        "1200, 5000, 3, 3, record",
        "1200, 3, 3, 5000, record"
    })
    void inputIsItselfADeadLetterOfAnySize_isSkippedAndReplayedUnchanged(
            int limit, int keyBytes, int valueBytes, int headerBytes, String shortened) throws InterruptedException {
        limitDeadLetters(limit);
        Header[] headers = {
            new RecordHeader(DeadLetterHeaders.MESSAGE, new byte[headerBytes]),
            new RecordHeader(DeadLetterHeaders.ATTEMPT, "1".getBytes(UTF_8))
        };
        byte[] value = ("100" + " ".repeat(valueBytes - 3)).getBytes(UTF_8);
        try (TransactionalWriter writer = new ApplicationLog("test", harness.log()).openWriter()) {
            writer.begin();
            writer.append(IN, 7, new byte[keyBytes], value, headers);
            writer.commit().join();
        }

        app.run();

        var told =
                new DeadLetterHeaders(harness.readBytes("dead").get(0).headers().toArray());
        assertThat(told.text(DeadLetterHeaders.SHORTENED)).isEqualTo(shortened);
        assertThat(told.position()).isEqualTo("in-0@0");
        assertThat(told.text(DeadLetterHeaders.TOPIC_ID))
                .isEqualTo(
                        harness.log().topics().topicIds(Set.of("in")).get("in").toString());
        assertThat(app.replay()).isOne();
        assertThat(app.replay()).isZero();
        var replays = new ReplayTopic("app");
        ConsumerRecord<byte[], byte[]> entry = harness.readBytes(replays.name()).get(0);
        LogRecord copy = replays.queuedIn(new LogRecord(0, 0, entry.key(), entry.value(), LogRecord.NO_HEADERS))
                .orElseThrow()
                .record();
        assertThat(copy.key()).isEqualTo(new byte[keyBytes]);
        assertThat(copy.value()).isEqualTo(value);
        assertThat(copy.headers()).containsExactly(headers);
    }

    @Test
    void sourceHasAnotherRecordAtTheOffset_shortenedDeadLetterIsNotReplayed() throws InterruptedException {
        limitDeadLetters(1_200);
        harness.write("in", "ann", "100" + " ".repeat(5_000));
        app.run();
        harness.log().topics().delete("in");
        harness.createTopic("in", 1);
        harness.write("in", "ann", "5");

        assertThat(app.replay()).isZero();
        assertThat(app.statuses()).containsExactly(Status.UNAVAILABLE);
    }

    @Test
    void lateRecordIsTooLarge_itsDeadLetterIsShortened() throws InterruptedException {
        limitDeadLetters(1_200);
        harness.write(
                "in",
                List.of(
                        new ProducerRecord<>("in", 0, 9_000L, "ann", "1"),
                        new ProducerRecord<>("in", 0, 0L, "ann", "1".repeat(5_000))));
        var builder = new StreamsBuilder();
        builder.stream("in")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(1)))
                .count();

        harness.runToEnd(builder.build(), "late.records.topic", "dead");

        assertThat(harness.read("dead")).containsExactly("ann=@0");
        assertThat(app.statuses()).containsExactly(Status.WAITING);
    }

    private void limitDeadLetters(int bytes) {
        harness.log().topics().create(new TopicSpec("dead", 1, Map.of("max.message.bytes", String.valueOf(bytes))));
    }
}
