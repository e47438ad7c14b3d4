package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("broker")
final class KafkaMembershipTest {
    private final AtomicInteger pollsAsMember = new AtomicInteger();
    private final AtomicInteger lookupsAsMember = new AtomicInteger();

    /** If a lookup outlasts the time until the next wakeup, no poll gets to complete a rebalance. */
    @Test
    void everyPollIsWoken_memberLooksForKafkaStreamsOnlyUntilItHasJoined(@TempDir Path state) {
        String address = KafkaBroker.shared().address();
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            log.topics().create(new TopicSpec("woken-in", 1, Map.of()));
        }
        var builder = new StreamsBuilder();
        builder.stream("woken-in", Consumed.with(Serdes.String(), Serdes.String()))
                .foreach((key, value) -> {});
        var settings = new Properties();
        settings.putAll(Map.of("application.id", "woken", "bootstrap.servers", address, "state.dir", state.toString()));

        try (var app = new StreamsApp(builder.build(), settings, new WokenMember(), Time.SYSTEM)) {
            app.start();
            await().until(() -> pollsAsMember.get() > 1);
        }

        assertThat(lookupsAsMember).hasValue(0);
    }

    private final class WokenMember extends DefaultKafkaClientSupplier {
        @Override
        public Admin getAdmin(Map<String, Object> config) {
            return Proxies.around(Admin.class, super.getAdmin(config), (method, arguments, call) -> {
                if (method.equals("describeConsumerGroups")
                        && Thread.currentThread().getName().endsWith("-member")
                        && pollsAsMember.get() > 0) {
                    lookupsAsMember.incrementAndGet();
                }
                return call.get();
            });
        }

        @Override
        @SuppressWarnings("unchecked") // a proxy has no type arguments
        public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
            Consumer<byte[], byte[]> consumer = super.getConsumer(config);
            if (config.get("group.id") == null) {
                return consumer;
            }
            return Proxies.around(Consumer.class, consumer, (method, arguments, call) -> {
                Object result = call.get();
                if (!method.equals("poll")) {
                    return result;
                }
                if (consumer.groupMetadata().generationId() >= 0) {
                    pollsAsMember.incrementAndGet();
                }
                throw new WakeupException();
            });
        }
    }
}
