package io.streamwright.shadow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Longs;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.topology.ShadowTopics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks restores and replays of an application that has taken over in a switch. */
@Tag("slow")
final class SuccessorTest extends SwitchFixture {
    @Test
    void liveSavepointIsRestored_deadLettersOfTheShadowAreReplayedUnasked() {
        startOriginal(sums(this::failing), 11, BAD);
        startShadow(sums(this::failing));
        run(tool());
        Savepoint saved = saveRunning(shadow);
        shadow.stop(false);
        shadow.savepoints().restore(saved, RestoreOptions.defaults().overwriting());
        startShadow(sums(this::failing));
        isFixed = true;
        Map<Object, Object> ofCopy = new HashMap<>(shadow.settingsOfTools());
        ofCopy.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, new ShadowTopics("next").copyOf("dead"));

        DeadLetterQueue.of(ofCopy, shadow.logOfTools()).replay(any -> true);
        shadow.awaitReplays();

        assertThat(values("out")).endsWith(111L);
    }

    @Test
    void originalHasReplayedADeadLetterOfKafkaStreams_successorLeavesItOut() {
        startOriginal(sums(in -> in.filter((key, value) -> isFixed || value != BAD)), BAD, 11);
        writeDeadLetterOfTheFirstRecord();
        replay(original);
        startShadow(sums(in -> in.filter((key, value) -> true)));
        run(tool());

        replay(shadow);
        write(1000);

        assertThat(values("out")).containsExactly(11L, 111L, 1111L);
    }

    private void writeDeadLetterOfTheFirstRecord() {
        TopicPartition input = original.cluster().partitions().stream()
                .filter(partition -> partition.name().topic().equals("in") && partition.endOffset() > 0)
                .findFirst()
                .orElseThrow()
                .name();
        Header[] headers = {
            new RecordHeader(DeadLetterHeaders.TOPIC, "in".getBytes(UTF_8)),
            new RecordHeader(
                    DeadLetterHeaders.PARTITION,
                    String.valueOf(input.partition()).getBytes(UTF_8)),
            new RecordHeader(DeadLetterHeaders.OFFSET, "0".getBytes(UTF_8))
        };
        original.cluster()
                .write(Map.of(
                        new TopicPartition("dead", 0),
                        List.of(new LogRecord(0, 1_000, "a".getBytes(UTF_8), Longs.toByteArray(BAD), headers))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void successorChoosesOneOfItsInputsForARecord_restoreAsksBeforeReadingItAgain(boolean isRestarted) {
        Consumer<StreamsBuilder> code = builder -> {
            builder.<String, Long>stream("in").to((key, value, context) -> "other");
            sumsOf(builder.stream("other")).toStream().to("out");
        };
        startOriginal(code, 1);
        startShadow(code);
        run(tool());
        if (isRestarted) {
            shadow.stop(false);
            startShadow(code);
        }
        Savepoint saved = saveRunning(shadow);
        write(10);
        shadow.stop(false);

        assertThatThrownBy(() -> shadow.savepoints()
                        .restore(saved, RestoreOptions.defaults().overwriting()))
                .hasMessageContaining("reads topic other and may also write it");
    }
}
