package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.junit.jupiter.api.Test;

final class BuiltInClientsTest {
    private static final Map<String, Object> CONFIG = Map.of(
            "bootstrap.servers", "127.0.0.1:1",
            "max.poll.records", "7",
            "ssl.key.password", "secret",
            "plugin.token", "secret");

    @Test
    void restoreConsumer_logsItsGivenSettingsInOneLine_withoutSecrets() {
        List<String> lines = Warnings.infoOf(
                BuiltInClients.class,
                captured -> VersionedCalls.close(
                        BuiltInClients.unlessReplacedIn(Map.of()).getRestoreConsumer(CONFIG), Duration.ZERO));

        assertThat(lines)
                .singleElement()
                .asString()
                .contains("max.poll.records=7")
                .doesNotContain("secret", "fetch.min.bytes");
    }

    @Test
    void supplierOfTheApplication_isKept() {
        var own = new DefaultKafkaClientSupplier() {};

        assertThat(BuiltInClients.unlessReplacedIn(Map.of("default.client.supplier", own)))
                .isSameAs(own);
    }

    @Test
    void adminClient_doesNotListAllSettings() {
        List<String> lists = Warnings.infoOf(
                AbstractConfig.class,
                captured -> BuiltInClients.unlessReplacedIn(Map.of())
                        .getAdmin(CONFIG)
                        .close(Duration.ZERO));

        assertThat(lists).noneMatch(line -> line.contains("AdminClientConfig values"));
    }
}
