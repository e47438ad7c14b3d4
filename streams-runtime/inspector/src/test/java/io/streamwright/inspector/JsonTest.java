package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.runtime.TaskReport;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class JsonTest {
    @Test
    void restore_hasItsFractionAndRemainingMilliseconds() {
        var restore = new TaskReport.Restore(
                "counts", new TopicPartition("changelog", 1), 0, 25, 100, Optional.of(Duration.ofSeconds(3)));

        assertThat(new String(Json.write(restore), UTF_8))
                .contains("\"changelog\":\"changelog-1\"", "\"fraction\":0.25", "\"remainingMs\":3000.0");
    }
}
