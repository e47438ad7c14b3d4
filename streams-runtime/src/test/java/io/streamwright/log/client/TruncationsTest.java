package io.streamwright.log.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class TruncationsTest {
    private static final TopicPartition INPUT = new TopicPartition("in", 0);

    /** A former leader knows only epoch 1. */
    private final OffsetOutOfRangeException report =
            new LogTruncationException("truncated", Map.of(INPUT, 8L), Map.of(INPUT, position(7, 1)));

    @Test
    void readerHasALaterEpochThanTheBrokerKnows_reportHasTheEpochOfTheReader() {
        OffsetOutOfRangeException mended = Truncations.withEpochsOf(Map.of(INPUT, position(8, 2)), report);

        assertThat(Truncations.epochIn(mended, INPUT)).hasValue(2);
        assertThat(mended.offsetOutOfRangePartitions()).isEqualTo(Map.of(INPUT, 8L));
    }

    @Test
    void readerHasNoEpoch_reportKeepsThatOfTheBroker() {
        assertThat(Truncations.epochIn(
                        Truncations.withEpochsOf(Map.of(INPUT, new OffsetAndMetadata(8)), report), INPUT))
                .hasValue(1);
    }

    @Test
    void offsetIsOnlyOutOfRange_isNoTruncation() {
        OffsetOutOfRangeException outOfRange = Truncations.withEpochsOf(
                Map.of(INPUT, position(8, 2)), new OffsetOutOfRangeException(Map.of(INPUT, 8L)));

        assertThat(Truncations.isReported(outOfRange, INPUT)).isFalse();
        assertThat(Truncations.epochIn(outOfRange, INPUT)).isEmpty();
    }

    private static OffsetAndMetadata position(long offset, int epoch) {
        return new OffsetAndMetadata(offset, Optional.of(epoch), "");
    }
}
