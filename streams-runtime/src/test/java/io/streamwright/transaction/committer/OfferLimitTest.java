package io.streamwright.transaction.committer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class OfferLimitTest {
    private static final int FULL_TRANSACTION = 20_000;

    private final OfferLimit limit = new OfferLimit();

    @Test
    void readerIsSlowerThanItsWriter_catchesUp_andTakesNearlyAllFromMemory() {
        int capacity = 3_000;
        int groups = 200;
        int inTopic = 0;
        int handedOver = 0;

        for (int group = 0; group < groups; group++) {
            int written = Math.min(FULL_TRANSACTION, limit.records());
            int read = Math.min(capacity, inTopic);
            int taken = Math.min(written, capacity - read);
            commit(written, taken);
            inTopic += written - taken - read;
            handedOver += taken;
        }

        assertThat(inTopic).isLessThan(capacity);
        assertThat(handedOver).isGreaterThan(groups * capacity * 2 / 3);
    }

    @Test
    void readerDeclines_writerIsNoLongerLimited() {
        commit(FULL_TRANSACTION, 0);
        assertThat(limit.records()).isLessThan(FULL_TRANSACTION);

        limit.committed(100, List.of(offerOf(100)));

        assertThat(limit.records()).isEqualTo(Integer.MAX_VALUE);
    }

    private void commit(int written, int taken) {
        BufferedOffer offer = offerOf(written);
        offer.accepted();
        offer.sentWithout(taken);
        limit.committed(written, List.of(offer));
    }

    private static BufferedOffer offerOf(int records) {
        var offer = new BufferedOffer(new TopicPartition("offered", 0), 0);
        IntStream.range(0, records).forEach(position -> offer.add(0, position));
        return offer;
    }
}
