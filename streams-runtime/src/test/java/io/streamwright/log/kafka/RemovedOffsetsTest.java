package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

final class RemovedOffsetsTest {
    private static final TopicPartition PARTITION = new TopicPartition("in", 0);

    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");

    @Test
    void serviceReturnsSeveralBatchesAtOnce_markersAreNoRemoval() {
        consumer.schedulePollTask(() -> {
            consumer.addRecord(new ConsumerRecord<>("in", 0, 0, new byte[1], new byte[1]));
            consumer.addRecord(new ConsumerRecord<>("in", 0, 2, new byte[1], new byte[1]));
        });
        consumer.schedulePollTask(() -> consumer.seek(PARTITION, 4)); // the marker at the end

        assertThat(areFoundBelow(4)).isFalse();
    }

    @Test
    void brokerDoesNotRespond_throwsSoThatTheCheckIsRepeated() {
        assertThatThrownBy(() -> areFoundBelow(4)).isInstanceOf(TimeoutException.class);
    }

    private boolean areFoundBelow(long endOffset) {
        return RemovedOffsets.areFound(consumer, PARTITION, 0, 0, endOffset, Duration.ZERO);
    }
}
