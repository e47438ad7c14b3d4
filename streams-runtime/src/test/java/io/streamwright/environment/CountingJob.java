package io.streamwright.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs and checks a stateful application whose settings are inherited, untrimmed and name their classes. */
public final class CountingJob {
    private CountingJob() {}

    public static void run(String address, Path state) throws InterruptedException {
        var common = new Properties();
        common.put("application.id", "isolated ");
        common.put("bootstrap.servers", address + " ");
        common.put("state.dir", state.toString());
        common.put("embedded.flush", "os ");
        common.put("processing.guarantee", "at_least_once");
        common.put("default.key.serde", Serdes.StringSerde.class.getName());
        common.put("default.value.serde", Serdes.LongSerde.class);
        common.put("deserialization.exception.handler", LogAndContinueExceptionHandler.class.getName());
        common.put("errors.dead.letter.queue.topic.name", "isolated-dead ");
        common.put("producer.interceptor.classes", NeedsSetting.class.getName());
        common.put("audit.label", "a");
        var builder = new StreamsBuilder();
        builder.stream("isolated-in").groupByKey().count().toStream().to("isolated-out");
        var strings = new StringDeserializer();

        try (EngineLog log = LogProviders.open(address + " ", Map.of("embedded.flush", "os "))) {
            List.of("in", "out", "dead")
                    .forEach(name -> log.topics().create(new TopicSpec("isolated-" + name, 1, Map.of())));
            try (var input = TopicWriter.open(address, "isolated-in", new StringSerializer(), new StringSerializer())) {
                List.of("12345678", "short", "12345678").forEach(value -> input.write("k", value));
            }
            try (var app = new StreamsApp(builder.build(), new Properties(common))) {
                app.start();
                assertThat(app.awaitCaughtUp(Duration.ofMinutes(1))).isTrue();
            }
            try (var output = TopicReader.open(address, "isolated-out", strings, new LongDeserializer());
                    var dead = TopicReader.open(address, "isolated-dead", strings, strings)) {
                assertThat(output.readAll())
                        .extracting(record -> record.value())
                        .endsWith(2L);
                assertThat(dead.readAll()).extracting(record -> record.value()).containsExactly("short");
            }
            assertThat(log.topics().groupIds()).contains("isolated");
        }
    }

    /** Fails the producer unless a custom setting reaches it. */
    public static final class NeedsSetting implements ProducerInterceptor<byte[], byte[]> {
        @Override
        public void configure(Map<String, ?> configs) {
            assertThat(configs).containsKey("audit.label");
        }

        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            return record;
        }

        @Override
        public void onAcknowledgement(RecordMetadata metadata, Exception exception) {}

        @Override
        public void close() {}
    }
}
