package io.streamwright.examples.wordcount;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.testing.TopologyTestDriver;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

final class PartialCountsTest {
    @Test
    void abortedLines_areCountedOnce() {
        try (TopologyTestDriver driver = new TopologyTestDriver(WordCountTopology.topology())) {
            driver.commitByHand();
            driver.createInputTopic(WordCountTopology.LINES, new StringSerializer(), new StringSerializer())
                    .pipeInput("to be or not to be");
            driver.abort();
            driver.commit();

            assertThat(driver.createOutputTopic(
                                    WordCountTopology.COUNTS, new StringDeserializer(), new LongDeserializer())
                            .readKeyValuesToMap())
                    .isEqualTo(Map.of("to", 2L, "be", 2L, "or", 1L, "not", 1L));
        }
    }

    @Test
    void repartitionRecordWithTheWordAsItsValue_countsOnce() {
        byte[] eightLetters = "question".getBytes(StandardCharsets.UTF_8);
        assertThat(WordCountTopology.PARTIAL_COUNT.deserializer().deserialize("", eightLetters))
                .isEqualTo(1);
    }
}
