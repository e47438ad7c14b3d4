package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class IgnoredSettingsTest {
    private final IgnoredSettings ignored = new IgnoredSettings();

    @ParameterizedTest
    @CsvSource({
        "upgrade.from, 3.9",
        "group.protocol, streams",
        "partitioner.availability.timeout.ms, 100",
        "producer.partitioner.rack.aware, true",
        "producer.acks, 1",
        "retries, 0",
        "producer.max.in.flight.requests.per.connection, 6",
        "main.consumer.isolation.level, read_uncommitted",
        "restore.consumer.auto.offset.reset, latest",
        "admin.bootstrap.servers, other:9092",
    })
    void valueWithoutEffect_getsAWarning(String name, String value) {
        assertThat(ignored.warnings(Map.of(name, value)))
                .singleElement()
                .asString()
                .startsWith("setting " + name + " has no effect: ");
    }

    @ParameterizedTest
    @CsvSource({
        "group.protocol, CLASSIC",
        "producer.acks, -1",
        "retries, 3",
        "admin.retries, 0",
        "max.in.flight.requests.per.connection, 5",
        "consumer.isolation.level, read_committed",
        "consumer.auto.offset.reset, latest",
        "bootstrap.servers, host:9092",
    })
    void valueThatHolds_getsNoWarning(String name, String value) {
        assertThat(ignored.warnings(Map.of(name, value))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"deserialization.exception.handler", "production.exception.handler"})
    void deprecatedName_getsAWarningIfTheNewerIsSet(String name) {
        assertThat(ignored.warnings(Map.of("default." + name, "x"))).isEmpty();
        assertThat(ignored.warnings(Map.of("default." + name, "x", name, "y")))
                .containsExactly("setting default." + name + " has no effect: " + name + " is set");
    }
}
