package io.streamwright.log.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Addresses lead to logs, and clients of one address share one. */
final class EmbeddedLogProviderTest {
    @TempDir
    private Path directory;

    private String address() {
        return "embedded:" + directory.resolve("data");
    }

    @Test
    void directory_isMade_andKeepsWhatIsWritten() {
        try (EngineLog log = LogProviders.open(address(), Map.of())) {
            log.topics().create(new TopicSpec("t", 3, Map.of()));
        }
        try (EngineLog log = LogProviders.open(address(), Map.of("embedded.flush", "os"))) {
            assertThat(log.topics().names()).containsExactly("t");
        }
    }

    @Test
    void diskGauges_followTheWrittenBytes() {
        try (EngineLog log = LogProviders.open(address(), Map.of())) {
            Map<String, LogGauge> gauges = Maps.uniqueIndex(log.gauges(), LogGauge::name);
            log.topics().create(new TopicSpec("t", 1, Map.of()));
            long emptyBytes = gauges.get("disk-used-bytes").value().getAsLong();

            try (var writer = TopicWriter.open(log, "t", new StringSerializer(), new StringSerializer(), "w")) {
                writer.write("key", "x".repeat(500_000));
            }

            assertThat(gauges.get("disk-used-bytes").value().getAsLong()).isGreaterThan(emptyBytes + 500_000);
            assertThat(gauges.get("disk-free-bytes").value().getAsLong()).isPositive();
        }
    }

    @Test
    void clientsOfOneDirectory_shareOneLog_howeverItIsWritten() {
        try (EngineLog first = LogProviders.open(address(), Map.of())) {
            EngineLog second = LogProviders.open("embedded:" + directory.resolve("x/../data"), Map.of());
            first.topics().create(new TopicSpec("t", 3, Map.of()));
            assertThat(second.topics().names()).containsExactly("t");
            second.close();
            second.close();
            first.topics().create(new TopicSpec("u", 3, Map.of()));
            assertThatThrownBy(second::topics).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void memoryLog_isSharedByName_andGoneWithItsLastClient() {
        try (EngineLog first = LogProviders.open("memory:a", Map.of());
                EngineLog second = LogProviders.open("memory:a", Map.of());
                EngineLog other = LogProviders.open("memory:b", Map.of())) {
            first.topics().create(new TopicSpec("t", 1, Map.of()));
            assertThat(second.topics().names()).containsExactly("t");
            assertThat(other.topics().names()).isEmpty();
        }
        try (EngineLog later = LogProviders.open("memory:a", Map.of())) {
            assertThat(later.topics().names()).isEmpty();
        }
    }

    @Test
    void unknownAddress_isRefused() {
        assertThatThrownBy(() -> LogProviders.open("nonsense:x", Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("nonsense:x", "embedded:PATH");
    }

    @Test
    void hostWithoutPort_isRefused() {
        assertThatThrownBy(() -> LogProviders.open("localhost", Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("localhost", "host:port for Apache Kafka", "embedded:PATH");
    }

    @Test
    void addressWithoutDirectory_isRefused() {
        assertThatThrownBy(() -> LogProviders.open("embedded:", Map.of()))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("embedded:./data");
        assertThatThrownBy(() -> LogProviders.open("embedded:a\0b", Map.of()))
                .isInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    void pathThatIsAFile_isRefused() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertThatThrownBy(() -> LogProviders.open("embedded:" + file, Map.of()))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(file.toRealPath().toString());
    }

    @Test
    void impossibleSettings_areRefused() {
        assertThatThrownBy(() -> LogProviders.open(address(), Map.of("embedded.flush", "never")))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContainingAll("embedded.flush=never", "sync", "os");
        assertThatThrownBy(() -> LogProviders.open(address(), Map.of("embedded.tail.cache.bytes", "-1")))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("embedded.tail.cache.bytes=-1");
        assertThatThrownBy(() -> LogProviders.open(address(), Map.of("embedded.transaction.max.timeout.ms", "soon")))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("soon");
    }

    @Test
    void impossibleRecordLimit_isRefusedWhenTheTopicIsCreated() {
        try (EngineLog log = LogProviders.open("memory:limits", Map.of())) {
            assertThatThrownBy(() -> log.topics().create(new TopicSpec("t", 1, Map.of("max.message.bytes", "many"))))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContainingAll("max.message.bytes=many", "topic t");
        }
    }
}
