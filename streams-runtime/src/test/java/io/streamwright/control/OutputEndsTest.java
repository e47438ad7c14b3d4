package io.streamwright.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OutputEndsTest {
    private static final TopicPartition DEAD_LETTERS = new TopicPartition("dead-letters", 0);

    @ParameterizedTest
    @CsvSource({"a, a, false", "a, '', false", "'', a, false", "'', '', false", "a, b, true"})
    void recordBelowTheEnd_followsTheCutOnlyIfBothIdsShowAnotherTopic(String savedId, String id, boolean follows) {
        var cut = new OutputEnds(Map.of(DEAD_LETTERS.topic(), new OutputEnds.Topic(savedId, List.of(3L))));

        assertThat(cut.precedes(DEAD_LETTERS, id, 2)).isEqualTo(follows);
        assertThat(cut.precedes(DEAD_LETTERS, id, 3)).isTrue();
    }
}
