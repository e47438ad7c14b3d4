package io.streamwright.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class LogProbeTest {
    private long nowMs;

    private final Clock clock = new Clock() {
        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs);
        }
    };

    @Test
    void endOffsets_areRequestedEverySecondOnlyWhileWatched_notBecauseTheSummaryReadsThem() {
        try (LogClient log = Logs.installed().open("memory:log-probe", Map.of())) {
            log.topics().create(new TopicSpec("input", 1, Map.of()));
            var probe = new LogProbe(clock);
            probe.start(log, Map.of(new TopicPartition("input", 0), 0L));
            nowMs = 1_000;

            assertThat(probe.offsets().end()).hasSize(1);
            assertThat(probe.isDue()).isFalse();
            probe.watch();
            assertThat(probe.isDue()).isTrue();
        }
    }
}
