package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.task.output.TransactionOutput;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.junit.jupiter.api.Test;

/** The key of a failed record, as text. */
final class DeadLetterOutputTest {

    @Test
    void keyOfBytes_isTextOrHexadecimal() {
        assertThat(keyText("zoë".getBytes(UTF_8))).isEqualTo("zoë");
        assertThat(keyText(new byte[] {0, -1})).isEqualTo("0x00ff");
    }

    @Test
    void longKey_isCutBetweenCharacters() {
        assertThat(keyText("€".repeat(1_000))).isEqualTo("€".repeat(66) + "...");
    }

    @Test
    void toStringThrows_keyIsNamedByItsClass() {
        Object key = new Object() {
            @Override
            public String toString() {
                throw new IllegalStateException();
            }
        };

        assertThat(keyText(key)).isEqualTo(key.getClass().getName());
    }

    private static String keyText(Object key) {
        var output = new DeadLetterOutput(
                new TransactionOutput(
                        (partition, timestamp, bytes, value, headers) -> {},
                        topic -> () -> 1,
                        OutputPartitioner.DEFAULT),
                Clock.system());
        var deadLetter = new ProducerRecord<byte[], byte[]>("dead", null);
        deadLetter.headers().add(DeadLetterHeaders.EXCEPTION, null);
        Headers described = output.describe(
                        deadLetter,
                        new FaultContext(new TaskId(0, 0), "node", "node", 0, null, null),
                        new DeadLetterFacts(true, true, key))
                .headers();
        return new DeadLetterHeaders(described.toArray()).text(DeadLetterHeaders.KEY);
    }
}
