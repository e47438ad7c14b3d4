package io.streamwright.log.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.TopicSpec;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TopicSamplesTest {
    @Test
    void severalTasksAsk_theyShareEachSample() {
        try (EngineLog log = LogProviders.open("memory:topic-samples", Map.of())) {
            log.topics().create(new TopicSpec("rows", 2, Map.of()));
            var samples = new TopicSamples(log, ReaderOptions.Purpose.RESTORE);

            var first = samples.of("rows", null);
            assertThat(samples.of("rows", null).join()).isSameAs(first.join());

            var second = samples.of("rows", first);
            assertThat(second.join()).isNotSameAs(first.join());
            assertThat(samples.of("rows", first).join()).isSameAs(second.join());
        }
    }
}
