package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("broker")
final class BrokerContentsTest {
    private static final String NAME = "left-behind";

    private final String address = KafkaBroker.shared().address();

    @Test
    void groupWhoseMemberDidNotLeave_isDeleted() {
        try (EngineLog log = LogProviders.open(address, Map.of());
                Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            log.topics().create(new TopicSpec(NAME, 1, Map.of()));
            joinAndCloseAsStaticMember();

            BrokerContents.clear(admin);

            assertThat(VersionedCalls.groupIds(admin)).isEmpty();
        }
    }

    private void joinAndCloseAsStaticMember() {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", address, "group.id", NAME, "group.instance.id", NAME);
        try (var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(Set.of(NAME));
            await().pollInSameThread().atMost(Duration.ofSeconds(60)).until(() -> {
                member.poll(Duration.ofMillis(100));
                return !member.assignment().isEmpty();
            });
        }
    }
}
