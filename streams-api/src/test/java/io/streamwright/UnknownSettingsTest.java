package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UnknownSettingsTest {

    private final UnknownSettings unknown = new UnknownSettings(StreamsConfigDef.names());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "commit.interval.ms",
                "producer.whatever",
                "consumer.x",
                "main.consumer.x",
                "restore.consumer.x",
                "admin.x",
                "topic.x",
                "auto.offset.reset",
                "sasl.jaas.config",
                "linger.ms"
            })
    void settingThatHasAnEffectOrIsPassedThrough_isNotNamed(String name) {
        assertThat(unknown.describe(Map.of(name, "1"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "commit.intervall.ms, commit.interval.ms",
        "commit_interval_ms, commit.interval.ms",
        "Application.ID, application.id",
        "num.stream.thread, num.stream.threads",
        "embedded.flsuh, embedded.flush",
        "statestore.cache.max, statestore.cache.max.bytes",
        "processing.garantee, processing.guarantee",
    })
    void misspeltSetting_isNamedWithTheNearest(String name, String nearest) {
        assertThat(unknown.describe(Map.of(name, "1")))
                .hasValueSatisfying(line -> assertThat(line).endsWith(name + " (did you mean " + nearest + "?)"));
    }

    @ParameterizedTest
    @CsvSource({
        "consumer.auto.offset.rest, consumer.auto.offset.reset",
        "main.consumer.max.poll.record, main.consumer.max.poll.records",
        "producer.lingerms, producer.linger.ms",
        "auto.offset.rest, auto.offset.reset",
        "SASL_JAAS_CONFIG, sasl.jaas.config",
        "commit.intervall.ms, commit.interval.ms",
    })
    void nameIsNearlyAKnownOne_getsAWarning(String name, String nearest) {
        assertThat(unknown.misspellings(Map.of(name, "1")))
                .singleElement()
                .asString()
                .startsWith("setting " + name + " is unknown")
                .endsWith("Did you mean " + nearest + "?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "schema.registry.url",
                "producer.schema.registry.url",
                "specific.avro.reader",
                "basic.auth.user.info",
                "schema.registry.ssl.truststore.location",
                "spring.json.trusted.packages",
                "tasks",
                "consumer.auto.offset.reset"
            })
    void nameIsKnownOrOfAPlugin_getsNoWarning(String name) {
        assertThat(unknown.misspellings(Map.of(name, "1"))).isEmpty();
    }

    @Test
    void customSettings_areNamedWithoutHint() {
        assertThat(unknown.describe(Map.of("warehouse.url", "x")))
                .hasValue("settings that only user code and client plugins can read: warehouse.url");
    }

    @Test
    void severalUnknownSettings_shareOneLineInOrder() {
        // when
        String line =
                unknown.describe(Map.of("zebra", 1, "apple", 2, "poll.ns", 3)).orElseThrow();
        // then
        assertThat(line)
                .endsWith(": apple, poll.ns (did you mean poll.ms?), zebra")
                .doesNotContain("\n");
    }

    @Test
    void everySettingOfKafkaStreams_isKnown() {
        // given
        Map<String, String> all = org.apache.kafka.streams.StreamsConfig.configDef().names().stream()
                .collect(Collectors.toMap(name -> name, name -> "x"));
        // then
        assertThat(unknown.describe(all)).isEmpty();
    }
}
