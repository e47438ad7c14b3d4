package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.Payloads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Pass-through as a transactional consume-transform-produce loop on kafka-clients. */
final class PlainClients {
    private static final Duration COMMIT_INTERVAL = Duration.ofMillis(100);

    private PlainClients() {}

    static AutoCloseable start(Trial trial) {
        AtomicBoolean running = new AtomicBoolean(true);
        Thread loop = new Thread(() -> run(trial, running), "plain-clients");
        loop.start();
        return () -> {
            running.set(false);
            loop.join();
        };
    }

    private static void run(Trial trial, AtomicBoolean running) {
        Map<String, Object> settings = new HashMap<>(EngineSettings.TUNED_PRODUCER);
        settings.putAll(EngineSettings.TUNED_CONSUMER);
        settings.put("bootstrap.servers", trial.address());
        settings.put("transactional.id", trial.id());
        settings.put("group.id", trial.id());
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        settings.putAll(trial.settings());
        String outputTopic = trial.outputTopic();
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(trial.inputTopic()));
            while (running.get()) {
                producer.beginTransaction();
                Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                long startNanos = System.nanoTime();
                while (System.nanoTime() - startNanos < COMMIT_INTERVAL.toNanos()) {
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(COMMIT_INTERVAL);
                    for (ConsumerRecord<byte[], byte[]> record : records) {
                        // A failed send fails the commit.
                        var unused = producer.send(new ProducerRecord<>(
                                outputTopic,
                                record.partition(),
                                record.timestamp(),
                                record.key(),
                                Payloads.transform(record.value())));
                    }
                    offsets.putAll(records.nextOffsets());
                }
                producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                producer.commitTransaction();
            }
        }
    }
}
