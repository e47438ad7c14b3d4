package io.streamwright.transaction.committer;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.client.CommitResult;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class OfferedTopicsTest {
    private static final TopicPartition PARTITION = new TopicPartition("offered", 0);

    private final OfferedTopics topics = new OfferedTopics(Set.of("offered"));

    @Test
    void taskOpens_nothingIsOffered_untilACommitThatWasSealedLaterHasWritten() {
        long before = topics.openings();
        written(10, before);
        assertThat(topics.writtenOffset(PARTITION)).isEqualTo(10);

        topics.taskOpened();
        assertThat(topics.writtenOffset(PARTITION)).isNull();
        written(30, before);
        assertThat(topics.writtenOffset(PARTITION)).isNull();

        written(20, topics.openings());
        assertThat(topics.writtenOffset(PARTITION)).isEqualTo(30);
    }

    private void written(long nextOffset, long openingsAtSeal) {
        topics.written(new CommitResult(Map.of(PARTITION, nextOffset)), openingsAtSeal);
    }
}
