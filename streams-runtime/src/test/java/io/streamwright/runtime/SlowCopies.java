package io.streamwright.runtime;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.log.kafka.SlowSends;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.Serdes;

/** An instance that copies a topic with {@link SlowSends} until its standard input ends. */
final class SlowCopies {
    private SlowCopies() {}

    /** Takes the brokers, the application id, the state directory, the threads, and a file that makes sends hang once it exists. */
    public static void main(String[] args) throws IOException {
        String id = args[1];
        var builder = new StreamsBuilder();
        builder.stream(id + "-in").to(id + "-out");
        var config = new StreamsConfig(Map.of(
                "bootstrap.servers",
                args[0],
                "application.id",
                id,
                "state.dir",
                args[2],
                "num.stream.threads",
                args[3],
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class,
                "transaction.timeout.ms",
                "600000",
                "producer.hang.file",
                args[4],
                "producer.interceptor.classes",
                args[3].equals("1") ? "" : SlowSends.class.getName() + "," + Hanging.class.getName()));
        try (var app = new StreamsApp(builder.build(), config)) {
            app.start();
            System.in.readAllBytes();
        }
    }

    /** Hangs in the middle of a transaction, once a broker has some of its records. */
    public static final class Hanging implements ProducerInterceptor<byte[], byte[]> {
        private static final int RECORDS_BEFORE_HANGING = 300;

        private Path file;
        private int sentSinceFile;

        @Override
        public void configure(Map<String, ?> configs) {
            file = Path.of(configs.get("hang.file").toString());
        }

        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            if (Files.exists(file) && ++sentSinceFile > RECORDS_BEFORE_HANGING) {
                new Semaphore(0).acquireUninterruptibly();
            }
            return record;
        }

        @Override
        public void onAcknowledgement(RecordMetadata metadata, Exception exception) {}

        @Override
        public void close() {}
    }
}
