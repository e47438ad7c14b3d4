package io.streamwright.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Makes a new broker compile its code for transactions, with plain clients. That takes thousands of transactions, and a
 * trial has only hundreds, so without it each engine would meet a faster broker than the one before.
 */
final class BrokerWarmUp {
    static final int PARTITIONS = 8;

    private static final Duration DURATION = Duration.ofSeconds(40);
    private static final int RECORDS_PER_TRANSACTION = 64;

    private BrokerWarmUp() {}

    /** Writes and reads a topic with {@link #PARTITIONS} partitions, and returns the number of transactions. */
    static int run(String address, String topic) {
        Map<String, Object> producing =
                Map.of("bootstrap.servers", address, "transactional.id", topic, "retry.backoff.ms", 1);
        Map<String, Object> consuming = Map.of(
                "bootstrap.servers",
                address,
                "group.id",
                topic,
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest");
        try (var producer = new KafkaProducer<>(producing, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(consuming, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(topic));
            while (consumer.assignment().isEmpty()) {
                consumer.poll(Duration.ofMillis(100));
            }
            int transactions = 0;
            for (long startNanos = System.nanoTime();
                    System.nanoTime() - startNanos < DURATION.toNanos();
                    transactions++) {
                producer.beginTransaction();
                for (int index = 0; index < RECORDS_PER_TRANSACTION; index++) {
                    // A failed send fails the commit.
                    var _ = producer.send(new ProducerRecord<>(topic, index % PARTITIONS, new byte[8], new byte[8]));
                }
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(transactions)),
                        consumer.groupMetadata());
                producer.commitTransaction();
                consumer.poll(Duration.ZERO);
            }
            return transactions;
        }
    }
}
