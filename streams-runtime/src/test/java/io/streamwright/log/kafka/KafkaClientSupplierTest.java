package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KafkaClientSupplierTest {

    @Test
    void configuredClass_isInstantiated() {
        var config = new StreamsConfig(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                "memory:unused",
                "default.client.supplier",
                Recording.class.getName()));

        assertThat(config.getKafkaClientSupplier()).isInstanceOf(Recording.class);
    }

    @Test
    @Tag("broker")
    void applicationWithASupplier_getsEveryKindOfClientFromIt(@TempDir Path state) throws Exception {
        String address = KafkaBroker.shared().address();
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            log.topics().create(new TopicSpec("supplied-in", 1, Map.of()));
            log.topics().create(new TopicSpec("supplied-global", 1, Map.of()));
            log.topics().create(new TopicSpec("supplied-rows-changelog", 1, Map.of("cleanup.policy", "compact")));
        }
        // A restore consumer is created only if there is something to restore.
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("supplied-rows-changelog", "a", "1"))
                    .get();
        }
        var builder = new StreamsBuilder();
        builder.table("supplied-in", Consumed.with(Serdes.String(), Serdes.String()), Materialized.as("rows"));
        builder.globalTable("supplied-global", Consumed.with(Serdes.String(), Serdes.String()));
        var settings = new Properties();
        settings.putAll(
                Map.of("application.id", "supplied", "bootstrap.servers", address, "state.dir", state.toString()));
        var clients = new Recording();

        try (var app = new StreamsApp(builder.build(), settings, clients, Time.SYSTEM)) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(1))).isTrue();
        }

        assertThat(clients.created)
                .containsExactlyInAnyOrder("admin", "producer", "member", "input", "restore", "global");
    }

    public static final class Recording extends DefaultKafkaClientSupplier {
        private final Set<String> created = ConcurrentHashMap.newKeySet();

        @Override
        public Admin getAdmin(Map<String, Object> config) {
            created.add("admin");
            return super.getAdmin(config);
        }

        @Override
        public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
            created.add("producer");
            return super.getProducer(config);
        }

        @Override
        public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
            created.add(config.get("group.id") == null ? "input" : "member");
            return super.getConsumer(config);
        }

        @Override
        public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
            created.add("restore");
            return super.getRestoreConsumer(config);
        }

        @Override
        public Consumer<byte[], byte[]> getGlobalConsumer(Map<String, Object> config) {
            created.add("global");
            return super.getGlobalConsumer(config);
        }
    }
}
