package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.Payloads;
import io.streamwright.benchmarks.data.Pipeline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Transactional consume-transform-produce loops on kafka-clients, each with a thread and partitions of its own. */
final class PlainClients {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    /** As long as Streamwright delays its commits under a backlog. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    private PlainClients() {}

    static AutoCloseable start(Trial trial) {
        AtomicBoolean running = new AtomicBoolean(true);
        List<Thread> loops = IntStream.range(0, EngineSettings.threads(trial))
                .mapToObj(number -> new Thread(() -> run(trial, number, running), "plain-clients-" + number))
                .toList();
        loops.forEach(Thread::start);
        return () -> {
            running.set(false);
            for (Thread loop : loops) {
                loop.join();
            }
        };
    }

    private static List<TopicPartition> partitionsOf(Trial trial, int loop) {
        List<String> topics = trial.input().pipeline() == Pipeline.PASS_THROUGH
                ? List.of(trial.inputTopic())
                : List.of(trial.inputTopic(), trial.plainRepartitionTopic());
        return IntStream.range(0, trial.input().partitions())
                .filter(partition -> partition % EngineSettings.threads(trial) == loop)
                .boxed()
                .flatMap(partition -> topics.stream().map(topic -> new TopicPartition(topic, partition)))
                .toList();
    }

    private static void run(Trial trial, int loop, AtomicBoolean running) {
        Map<String, Object> settings = new HashMap<>(EngineSettings.TUNED_PRODUCER);
        settings.putAll(EngineSettings.TUNED_CONSUMER);
        settings.put("bootstrap.servers", trial.address());
        settings.put("transactional.id", trial.id() + "-" + loop);
        settings.put("group.id", trial.id());
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", "false");
        settings.put("auto.offset.reset", "earliest");
        settings.putAll(EngineSettings.TUNED_SOCKETS);
        settings.putAll(trial.settings());

        try (Program program = program(trial);
                var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            Consumer<ProducerRecord<byte[], byte[]>> send = record -> {
                var _ = producer.send(record); // a failed send fails the commit
            };
            producer.initTransactions();
            consumer.assign(partitionsOf(trial, loop));
            while (running.get()) {
                producer.beginTransaction();
                Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
                long startNanos = System.nanoTime();
                while (System.nanoTime() - startNanos < COMMIT_INTERVAL.toNanos()) {
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_TIMEOUT);
                    for (ConsumerRecord<byte[], byte[]> record : records) {
                        program.process(record, send);
                    }
                    offsets.putAll(records.nextOffsets());
                }
                program.beforeCommit(send);
                producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                producer.commitTransaction();
            }
        }
    }

    private static Program program(Trial trial) {
        String output = trial.outputTopic();
        return switch (trial.input().pipeline()) {
            case PASS_THROUGH ->
                (record, send) -> send.accept(new ProducerRecord<>(
                        output,
                        record.partition(),
                        record.timestamp(),
                        record.key(),
                        Payloads.transform(record.value())));
            case Q7 -> new PlainQuery<>(PlainQuery.HIGHEST_BID, trial);
            case Q8 -> new PlainJoin(trial);
            case Q17 -> new PlainQuery<>(PlainQuery.STATISTICS, trial);
            default ->
                throw new IllegalArgumentException(
                        "plain clients do not run " + trial.input().pipeline());
        };
    }

    /** The computation inside the loop. */
    interface Program extends AutoCloseable {
        void process(ConsumerRecord<byte[], byte[]> record, Consumer<ProducerRecord<byte[], byte[]>> send);

        default void beforeCommit(Consumer<ProducerRecord<byte[], byte[]>> send) {}

        @Override
        default void close() {}
    }
}
