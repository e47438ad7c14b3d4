package io.streamwright.log.kafka;

import io.streamwright.KafkaClientSupplier;
import io.streamwright.log.client.Peers;
import io.streamwright.loop.LastSteps;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;

/** A plain producer and a consumer on the partitions of one topic. Confined to one thread. */
final class KafkaChannel implements Peers.Channel {
    private static final Duration FLUSH_LIMIT = Duration.ofMillis(500);

    private final List<TopicPartition> partitions;
    private final Producer<byte[], byte[]> producer;
    private final Consumer<byte[], byte[]> consumer;
    private final Optional<? extends Metric> throttleTime;

    KafkaChannel(KafkaLogSettings settings, KafkaClientSupplier clients, List<TopicPartition> partitions) {
        this.partitions = partitions;
        this.producer = clients.getProducer(settings.heartbeatProducer());
        try {
            this.consumer = clients.getRestoreConsumer(settings.heartbeatConsumer());
        } catch (RuntimeException failure) {
            producer.close(Duration.ZERO);
            throw failure;
        }
        consumer.assign(partitions);
        this.throttleTime = KafkaReader.throttleTimeOf(consumer);
    }

    @Override
    public void send(byte[] message) {
        for (TopicPartition partition : partitions) {
            // The sender learns of a loss by not reading its message.
            var _ = producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, message));
        }
    }

    @Override
    public List<Peers.Message> poll(Duration maxWait) {
        List<Peers.Message> messages = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(maxWait)) {
            if (record.value() != null) {
                messages.add(new Peers.Message(record.partition(), ByteBuffer.wrap(record.value())));
            }
        }
        return messages;
    }

    @Override
    public long throttleTimeMs() {
        return throttleTime
                .map(metric -> ((Number) metric.metricValue()).longValue())
                .orElse(0L);
    }

    @Override
    public void close() {
        LastSteps.take(List.of(() -> producer.close(FLUSH_LIMIT), () -> VersionedCalls.close(consumer, Duration.ZERO)));
    }
}
