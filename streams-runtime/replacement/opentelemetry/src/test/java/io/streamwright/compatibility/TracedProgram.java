package io.streamwright.compatibility;

import io.opentelemetry.api.GlobalOpenTelemetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Async;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/** A producer, a Kafka Streams application that aborts twice, and a consumer, to be run with the agent. */
final class TracedProgram {
    static final int RECORDS = 300;

    private static final AtomicBoolean PROCESSOR_HAS_FAILED = new AtomicBoolean();
    private static final AtomicBoolean COMMIT_HAS_FAILED = new AtomicBoolean();

    private TracedProgram() {}

    /** Takes the broker's address, the state directory and the partition count. */
    public static void main(String[] args) throws Exception {
        // Frameworks load this class, which makes the agent try its instrumentation of Kafka Streams.
        Class.forName("org.apache.kafka.streams.processor.internals.StreamThread");
        Map<String, Object> client = Map.of("bootstrap.servers", args[0]);
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(
                            new NewTopic("in", Integer.parseInt(args[2]), (short) 1),
                            new NewTopic("out", 1, (short) 1)))
                    .all()
                    .get();
        }
        var settings = new Properties();
        settings.putAll(client);
        settings.put("application.id", "app");
        settings.put("state.dir", args[1]);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        try (var streams = new KafkaStreams(topology(), settings, new FailOneCommit())) {
            streams.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
            streams.start();
            produce(client);
            consume(client);
        }
        if (!COMMIT_HAS_FAILED.get()) {
            throw new IllegalStateException("no commit has failed");
        }
    }

    private static Topology topology() {
        var builder = new StreamsBuilder();
        KStream<String, String> results = builder.<String, String>stream("in")
                .selectKey((key, value) -> value)
                .repartition(Repartitioned.as("by"))
                .mapValuesBlocking(
                        (key, value) -> {
                            GlobalOpenTelemetry.getTracer("user")
                                    .spanBuilder("request")
                                    .startSpan()
                                    .end();
                            return value;
                        },
                        Async.as("ask"));
        results.to("out");
        results.foreach((key, value) -> {
            if (!PROCESSOR_HAS_FAILED.getAndSet(true)) {
                throw new IllegalStateException("injected after the output");
            }
        });
        results.groupByKey().count(); // for its changelog
        return builder.build();
    }

    private static void produce(Map<String, Object> client) throws Exception {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; number < RECORDS; number++) {
                producer.send(new ProducerRecord<>("in", "key-" + number, "value-" + number))
                        .get();
            }
        }
    }

    private static void consume(Map<String, Object> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("out", 0)));
            List<String> values = new ArrayList<>();
            while (values.size() < RECORDS) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    values.add(record.value());
                }
            }
        }
    }

    /** Fails the first commit with output, once the broker has its records. */
    private static final class FailOneCommit extends DefaultKafkaClientSupplier {
        @Override
        public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
            return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()) {
                private volatile boolean hasOutput;

                @Override
                public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                    if (record.topic().equals("out")) {
                        hasOutput = true;
                    }
                    return super.send(record, callback);
                }

                @Override
                public void commitTransaction() {
                    if (hasOutput && !COMMIT_HAS_FAILED.getAndSet(true)) {
                        flush();
                        throw new TransactionAbortableException("injected");
                    }
                    super.commitTransaction();
                }
            };
        }
    }
}
