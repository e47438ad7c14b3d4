package io.streamwright.log.kafka.faults;

import static org.awaitility.Awaitility.await;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.kafka.faults.WireProxy.Fate;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("broker")
@LongRuns.Only
final class SlowFetchesTest {
    /** As from remote storage: the broker answers every other request at once. */
    @Test
    void eachFetchOutlastsTheRequestTimeout_recordArrives() throws IOException {
        var partition = new TopicPartition("remote", 0);
        try (var cluster = new FaultyCluster();
                var producer =
                        new KafkaProducer<>(cluster.directSettings(), new StringSerializer(), new StringSerializer())) {
            cluster.createTopic(partition.topic(), 1);
            var _ = producer.send(new ProducerRecord<>(partition.topic(), "old"));
            cluster.decideRequests(
                    "reader", type -> type == ApiKeys.FETCH ? Fate.delayed(Duration.ofSeconds(7)) : Fate.DELIVERED);
            Map<String, Object> settings = cluster.settingsOf("reader");

            try (EngineLog log = LogProviders.open(String.valueOf(settings.get("bootstrap.servers")), settings);
                    LogReader reader = log.openReader(ReaderOptions.DEFAULT)) {
                reader.assign(Set.of(partition));
                reader.seek(partition, 0);

                await().pollInSameThread().atMost(Duration.ofSeconds(80)).until(() -> {
                    reader.poll(Duration.ofMillis(100));
                    return reader.position(partition) == 1;
                });
            }
        }
    }
}
