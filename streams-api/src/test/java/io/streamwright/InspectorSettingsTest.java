package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InspectorSettingsTest {

    private static StreamsConfig config(Map<String, ?> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", "memory:unused");
        return new StreamsConfig(settings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"8080", ":8080", "localhost", "http://localhost:8080", "localhost:65536", "::1:8080"})
    void badAddress_isRefusedWithAnExample(String address) {
        assertThatThrownBy(() -> config(Map.of("inspect.listen", address)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("inspect.listen = " + address, "127.0.0.1:8080");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:0", "[::1]:65535", "my-host.example:80"})
    void hostAndPort_areAccepted(String address) {
        assertThat(config(Map.of("inspect.listen", address)).getString("inspect.listen"))
                .isEqualTo(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s3cret with spaces"})
    void badToken_isRefusedWithoutBeingQuoted(String token) {
        assertThatThrownBy(() -> config(Map.of("inspect.token", token)))
                .hasMessageStartingWith("inspect.token = [hidden] is refused");
    }

    @Test
    void displayedSettings_hideEveryPasswordAndCustomSetting() {
        String secret = "s3cret-that-is-long-enough";
        Map<String, Object> given = new HashMap<>(
                Map.of("basic.auth.user.info", secret, "consumer.my.plugin.login", secret, "producer.linger.ms", 5));
        Stream.of(
                        StreamsConfig.configDef(),
                        AdminClientConfig.configDef(),
                        ConsumerConfig.configDef(),
                        ProducerConfig.configDef())
                .flatMap(definition -> definition.configKeys().values().stream())
                .filter(key -> key.type == ConfigDef.Type.PASSWORD)
                .forEach(key -> {
                    given.put(key.name, secret);
                    given.put("producer." + key.name, secret);
                });

        Map<String, String> displayed = config(given).displayedSettings();

        assertThat(displayed)
                .containsKeys("sasl.jaas.config", "inspect.token")
                .containsEntry("producer.linger.ms", "5");
        assertThat(displayed.values()).doesNotContain(secret);
    }
}
