package io.streamwright.log.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlainWritersTest {
    /** A committer sends the offsets first during a rebalance. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordIsRejectedAfterTheOffsets_transactionDoesNotCommit(boolean flushes) {
        var input = new TopicPartition("in", 0);
        Duration timeout = Duration.ofMinutes(1);
        try (EngineLog log = LogProviders.open("memory:plain-writers-" + flushes, Map.of());
                GroupMembership member = log.join("app");
                var writer = new PlainWriters(log).openSharedWriter(new WriterOptions("app", timeout, timeout))) {
            log.topics().create(new TopicSpec(input.topic(), 1, Map.of()));
            writer.begin();
            writer.addOffsets(Map.of(input, new OffsetAndMetadata(1)), member);
            writer.append(new TopicPartition("missing", 0), 0, null, new byte[1], LogRecord.NO_HEADERS);

            assertThatThrownBy((flushes ? writer.flush() : writer.commit())::join)
                    .hasCauseInstanceOf(BatchRejectedException.class);

            writer.abort().join();
            assertThat(log.topics().lastCommittedOffsets("app")).isEmpty();
        }
    }
}
