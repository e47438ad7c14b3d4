package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.harness.broker.KafkaBroker;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("broker")
final class EpochEndTest {
    private static final int TIMEOUT_MS = 30_000;

    @Test
    void leader_knowsTheEndOfItsOwnEpoch_butNotOfALaterOne() throws ReflectiveOperationException {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", KafkaBroker.shared().address());
        var partition = new TopicPartition("epochs-" + UUID.randomUUID(), 0);
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            KafkaFailures.await(admin.createTopics(List.of(new NewTopic(partition.topic(), 1, (short) 1)))
                    .all());
            KafkaFailures.await(producer.send(new ProducerRecord<>(partition.topic(), "a")));

            assertThat(EpochEnd.lookUp(admin, partition, 0, TIMEOUT_MS)).hasValue(1);
            assertThat(EpochEnd.lookUp(admin, partition, 1, TIMEOUT_MS)).isEmpty();
        }
    }
}
