package io.streamwright.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("broker")
final class LateResponseOnKafkaTest {
    private static final String INPUT = "late-response-in";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Test
    void offsetRequestStuckInTheInstance_failsReadinessOnlyUntilATaskCommitsInput(@TempDir Path state)
            throws Exception {
        String address = KafkaBroker.shared().address();
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            log.topics().create(new TopicSpec(INPUT, 1, Map.of()));
        }
        var builder = new StreamsBuilder();
        builder.stream(INPUT, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> {});
        var settings = new Properties();
        settings.putAll(
                Map.of("application.id", "late-response", "bootstrap.servers", address, "state.dir", state.toString()));
        settings.put("transaction.timeout.ms", "2000");
        var clients = new HoldingOffsetRequests();

        try (var app = new StreamsApp(builder.build(), settings, clients, Time.SYSTEM);
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", address), new StringSerializer(), new StringSerializer())) {
            app.start();
            assertThat(app.awaitCaughtUp(LIMIT)).isTrue();
            clients.holds = true;
            await().atMost(LIMIT).until(() -> app.status().readiness().reason().contains("BROKER"));

            producer.send(new ProducerRecord<>(INPUT, "key", "value")).get();

            await().atMost(LIMIT).until(() -> app.status().readiness().ok());
        } finally {
            clients.released.countDown();
        }
    }

    private static final class HoldingOffsetRequests extends DefaultKafkaClientSupplier {
        private final CountDownLatch released = new CountDownLatch(1);
        private volatile boolean holds;

        @Override
        public Admin getAdmin(Map<String, Object> config) {
            Admin admin = super.getAdmin(config);
            return Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
                if (holds && method.getName().equals("listOffsets")) {
                    released.await();
                }
                return method.invoke(admin, arguments);
            });
        }
    }
}
