package io.streamwright.runtime;

import static com.google.common.base.Preconditions.checkState;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.log.TopicSpec;
import io.streamwright.replay.DeadLetterQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sale of three days ago fails in two branches behind a repartition, and its dead letter topic does not keep that timestamp. */
@Tag("broker")
final class DeadLetterTimestampTest extends RestoreFixture {
    private final String dead = id + "-dead";
    private final String output = id + "-out";
    private final String[] skipping = {
        "errors.dead.letter.queue.topic.name",
        dead,
        "errors.skip.scope",
        "step", // so that each branch has a dead letter
        "processing.exception.handler",
        LogAndContinueProcessingExceptionHandler.class.getName()
    };

    @ParameterizedTest
    @CsvSource({"message.timestamp.type, LogAppendTime", "message.timestamp.before.max.ms, 3600000"})
    void topicReplacesTheTimestamp_recordIsReplayedOnceWithItsOwn(String setting, String value) throws Exception {
        connect(LogKind.KAFKA);
        harness.createTopic(output, 1);
        harness.log().topics().create(new TopicSpec(dead, 1, Map.of(setting, value)));
        long soldMs = System.currentTimeMillis() - Duration.ofDays(3).toMillis();
        harness.write(input, List.of(new ProducerRecord<>(input, 0, soldMs, "ann", "sale")));
        Instant before = Instant.ofEpochMilli(System.currentTimeMillis());
        process(false);
        DeadLetterQueue queue = DeadLetterQueue.of(settings("disk", skipping));

        assertThat(harness.read(dead)).hasSize(2);
        assertThat(queue.replay(deadLetter -> !deadLetter.failureTime().isBefore(before)))
                .isEqualTo(1);
        process(true);

        assertThat(harness.read(output)).containsExactly("ann=sale@" + soldMs);
        assertThat(queue.replay(any -> true)).isZero();
    }

    private void process(boolean isFixed) throws InterruptedException {
        var builder = new StreamsBuilder();
        KStream<String, String> sales = builder.<String, String>stream(input).repartition();
        sales.foreach((key, sale) -> checkState(isFixed));
        sales.peek((key, sale) -> checkState(isFixed)).to(output);
        try (StreamsApp app = app(builder.build(), "disk", skipping)) {
            app.start();
            awaitCaughtUp(app);
        }
    }
}
