package io.streamwright.log.kafka;

import static com.google.common.util.concurrent.MoreExecutors.directExecutor;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker has lost its partition and its groups at offset 10, does not know it, and still responds. */
final class StaleBrokersTest {
    private static final TopicPartition PARTITION = new TopicPartition("in", 0);

    private final ScriptedBroker former = new ScriptedBroker(1, PARTITION.topic());
    private final ScriptedBroker successor = new ScriptedBroker(2, PARTITION.topic());
    private final ScriptedBroker third = new ScriptedBroker(3, PARTITION.topic());
    private EngineLog log;

    StaleBrokersTest() throws IOException {}

    @BeforeEach
    void readFromTheFirstLeader() {
        List<ScriptedBroker> all = List.of(former, successor, third);
        all.forEach(broker -> broker.believe(all, former, 10));
        log = LogProviders.open(
                former.address(), Map.of()); // only now, or its first metadata could list a single broker
        assertThat(endOffset()).isEqualTo(10);
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        former.close();
        successor.close();
        third.close();
    }

    @Test
    void taskOpens_getsTheCommittedAndEndOffsetsOfTheSuccessor() {
        moveOnTo(20);

        assertThat(committedOffsets()).containsEntry(PARTITION, new OffsetAndMetadata(20));
        assertThat(endOffset()).isEqualTo(20);
    }

    @Test
    void commandHasReadTheImage_getsTheEndOffsetOfTheSuccessor() {
        moveOnTo(20);

        var _ = new DeploymentTopic(log, "app").read();

        assertThat(endOffset()).isEqualTo(20);
    }

    @Test
    void offsetIsOutOfRange_isRefutedOnlyIfTheSuccessorHasIt() {
        moveOnTo(20);

        assertThat(log.topics().refutesOutOfRange(PARTITION, 20, OptionalInt.empty(), directExecutor()))
                .isCompletedWithValue(true);
        assertThat(log.topics().refutesOutOfRange(PARTITION, 21, OptionalInt.empty(), directExecutor()))
                .isCompletedWithValue(false);
    }

    @Test
    void partitionDiverges_isRefutedOnlyIfTheSuccessorHasTheRecordsOfThatEpoch() {
        moveOnTo(20);

        assertThat(log.topics().refutesOutOfRange(PARTITION, 15, OptionalInt.of(15), directExecutor()))
                .isCompletedWithValue(true);
        assertThat(log.topics().refutesOutOfRange(PARTITION, 15, OptionalInt.of(14), directExecutor()))
                .isCompletedWithValue(false);
    }

    @Test
    void offsetIsOutOfRangeAndOnlyOneBrokerResponds_isNotBelieved() throws IOException {
        successor.close();
        third.close();

        try (EngineLog hasty = LogProviders.open(former.address(), Map.of("request.timeout.ms", "500"))) {
            assertThat(hasty.topics().refutesOutOfRange(PARTITION, 20, OptionalInt.empty(), directExecutor()))
                    .isCompletedWithValue(true);
        }
    }

    @Test
    void anotherBrokerIsDown_leaderIsStillAsked() throws IOException {
        third.close();

        assertThat(committedOffsets()).containsEntry(PARTITION, new OffsetAndMetadata(10));
    }

    @Test
    void forgottenBrokerLeadsAgain_isAskedAgain() {
        moveOnTo(20);
        log.topics().forgetStaleBrokers();
        List<ScriptedBroker> all = List.of(former, successor, third);

        all.forEach(broker -> broker.believe(all, former, broker.equals(former) ? 30 : 20));

        assertThat(committedOffsets()).containsEntry(PARTITION, new OffsetAndMetadata(30));
    }

    private void moveOnTo(long offset) {
        List<ScriptedBroker> live = List.of(successor, third);
        live.forEach(broker -> broker.believe(live, successor, offset));
    }

    private Map<TopicPartition, OffsetAndMetadata> committedOffsets() {
        return log.topics().committedOffsets("app", Set.of(PARTITION));
    }

    private long endOffset() {
        return log.topics().endOffsets(Set.of(PARTITION)).getOrDefault(PARTITION, -1L);
    }
}
