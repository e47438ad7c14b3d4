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
    @ParameterizedTest
    @CsvSource({
        "PREPARE_COMMIT, 4, RUNNING",
        "PREPARE_ABORT, 4, RUNNING",
        "PREPARE_COMMIT, 2, FORGOTTEN",
        "ONGOING, 4, FORGOTTEN"
    })
    void coordinatorListsOnlyAnotherPartition_outcomeIsKnownIfThatTransactionIsEnding(
            TransactionState state, int epoch, State expected) {
        var last = new TransactionDescription(
                0, state, 7, 5, 10_000, OptionalLong.of(0), Set.of(new TopicPartition("pending", 0)));
        var open = new ProducerState(7, epoch, 0, 0, OptionalInt.of(0), OptionalLong.of(0));

        assertThat(MarkerRepair.stateOf("app-0_0", last, new TopicPartition("skipped", 0), open))
                .isEqualTo(expected);
    }
}
