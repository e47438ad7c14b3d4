package io.streamwright.runtime.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Racks come from the brokers, and tasks are placed without them if they do not tell. */
@Tag("broker")
final class ReplicaRacksTest {
    private final KafkaBroker broker = KafkaBroker.shared();

    @Test
    void racksAreThoseOfTheBrokersThatHaveReplicas() {
        try (EngineLog log = LogProviders.open(broker.address(), Map.of())) {
            log.topics().create(new TopicSpec("in-racks", 2, Map.of()));
            TopicPartition second = new TopicPartition("in-racks", 1);

            ReplicaRacks racks = ReplicaRacks.of(log.topics(), List.of(second));

            assertThat(racks.apply(second)).contains(Set.of(KafkaBroker.RACK));
            assertThat(racks.apply(new TopicPartition("in-racks", 0))).isEmpty();
        }
    }

    @Test
    void whatIsNotTold_isUnknown() {
        try (EngineLog log = LogProviders.open(broker.address(), Map.of())) {
            TopicPartition missing = new TopicPartition("no-such-topic", 0);

            assertThat(ReplicaRacks.of(log.topics(), List.of(missing)).apply(missing))
                    .isEmpty();
        }
    }

    @Test
    void embeddedLog_knowsNoRacks() {
        try (EngineLog log = LogProviders.open("memory:replica-racks", Map.of())) {
            log.topics().create(new TopicSpec("in-racks", 1, Map.of()));
            TopicPartition partition = new TopicPartition("in-racks", 0);

            assertThat(ReplicaRacks.of(log.topics(), List.of(partition)).apply(partition))
                    .isEmpty();
        }
    }
}
