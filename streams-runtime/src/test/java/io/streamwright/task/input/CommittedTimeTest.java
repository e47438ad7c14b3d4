package io.streamwright.task.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.streams.processor.internals.ProcessorMetadata;
import org.apache.kafka.streams.processor.internals.TopicPartitionMetadata;
import org.junit.jupiter.api.Test;

class CommittedTimeTest {
    @Test
    void ourMetadata_isReadByKafkaStreams() {
        assertThat(TopicPartitionMetadata.decode(new CommittedTime(1234, Map.of()).encode())
                        .partitionTime())
                .isEqualTo(1234);
    }

    @Test
    void kafkaStreamsMetadata_isReadByUs() {
        String theirs = new TopicPartitionMetadata(77, new ProcessorMetadata()).encode();

        assertThat(CommittedTime.decode(theirs)).isEqualTo(new CommittedTime(77, Map.of()));
    }

    @Test
    void closingsOfWindows_reachDeserializerKafkaStreams() {
        ProcessorMetadata read = TopicPartitionMetadata.decode(
                        new CommittedTime(5, Map.of("counts", 42L, "Zähler", 43L)).encode())
                .processorMetadata();

        assertThat(read.get("counts")).isEqualTo(42);
        assertThat(read.get("Zähler")).isEqualTo(43);
    }

    @Test
    void closingsOfKafkaStreams_reachDeserializerUs() {
        Map<String, Long> closings = Map.of("counts", 42L, "Zähler", 43L);
        String theirs = new TopicPartitionMetadata(77, new ProcessorMetadata(new HashMap<>(closings))).encode();

        assertThat(CommittedTime.decode(theirs)).isEqualTo(new CommittedTime(77, closings));
    }

    @Test
    void unknownTime_survives() {
        assertThat(CommittedTime.decode(CommittedTime.NONE.encode())).isEqualTo(CommittedTime.NONE);
    }

    @Test
    void metadataOfSomebodyElse_meansThatNoTimeIsKnown() {
        assertThat(CommittedTime.decode("")).isEqualTo(CommittedTime.NONE);
        assertThat(CommittedTime.decode("not base64!")).isEqualTo(CommittedTime.NONE);
        assertThat(CommittedTime.decode("Ag==")).isEqualTo(CommittedTime.NONE);
        assertThat(CommittedTime.decode("Yw==")).isEqualTo(CommittedTime.NONE);
    }
}
