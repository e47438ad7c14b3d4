package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.kafka.MarkerRepair.State;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MarkerRepairTest {
    private static final TopicPartition PARTITION = new TopicPartition("skipped", 0);
    private static final int DESCRIBED_EPOCH = 5;

    @ParameterizedTest
    @CsvSource({
        "COMPLETE_COMMIT, 4, COMMITTED,   FORGOTTEN",
        "COMPLETE_ABORT,  4, ABORTED,     FORGOTTEN",
        "COMPLETE_COMMIT, 3, FORGOTTEN,   FORGOTTEN",
        "COMPLETE_ABORT,  3, FORGOTTEN,   FORGOTTEN",
        "COMPLETE_COMMIT, 5, UNCONFIRMED, UNCONFIRMED",
        "COMPLETE_ABORT,  5, UNCONFIRMED, UNCONFIRMED",
        "COMPLETE_COMMIT, 9, UNCONFIRMED, UNCONFIRMED",
        "EMPTY,           4, FORGOTTEN,   FORGOTTEN",
        "EMPTY,           5, UNCONFIRMED, UNCONFIRMED",
        "PREPARE_COMMIT,  4, RUNNING,     RUNNING",
        "PREPARE_ABORT,   4, RUNNING,     RUNNING",
        "PREPARE_COMMIT,  2, FORGOTTEN,   FORGOTTEN",
        "PREPARE_ABORT,   6, UNCONFIRMED, UNCONFIRMED",
        "ONGOING,         4, FORGOTTEN,   FORGOTTEN",
        "ONGOING,         5, UNCONFIRMED, UNCONFIRMED",
        "UNKNOWN,         4, UNCONFIRMED, UNCONFIRMED"
    })
    void coordinatorDoesNotListThePartition_outcomeIsKnownOnlyForTheEpochBeforeACompleteOne(
            TransactionState state, int openEpoch, State underVersion2, State underVersion1) {
        var last = new TransactionDescription(
                0, state, 7, DESCRIBED_EPOCH, 10_000, OptionalLong.of(0), Set.of(new TopicPartition("other", 0)));
        var open = new ProducerState(7, openEpoch, 0, 0, OptionalInt.of(0), OptionalLong.of(0));

        assertThat(MarkerRepair.stateOf(last, PARTITION, open, () -> true)).isEqualTo(underVersion2);
        assertThat(MarkerRepair.stateOf(last, PARTITION, open, () -> false)).isEqualTo(underVersion1);
    }
}
