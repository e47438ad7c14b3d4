package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.ClientInstanceIds;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Ids under which a broker keeps the metrics of clients. */
final class ClientInstanceIdsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Test
    void clientsThatPushNoMetrics_haveNone() {
        try (EngineLog log = LogProviders.open("127.0.0.1:9", Map.of("enable.metrics.push", "false"))) {
            LogReader reader = log.openReader(ReaderOptions.DEFAULT);
            TopicPartition partition = new TopicPartition("topic", 0);
            reader.assign(Set.of(partition));
            reader.seek(partition, 0);
            ClientInstanceIds ids = log.clientInstanceIds(LIMIT);
            assertThat(ids.consumerInstanceIds()).isEmpty();
            assertThatThrownBy(ids::adminInstanceId)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("enable.metrics.push");
        }
    }

    @Test
    void embeddedLog_hasNone() {
        try (EngineLog log = LogProviders.open("memory:ids", Map.of())) {
            assertThat(log.clientInstanceIds(LIMIT).consumerInstanceIds()).isEmpty();
        }
    }
}
