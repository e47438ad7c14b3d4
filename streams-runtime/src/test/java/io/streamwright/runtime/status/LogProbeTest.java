package io.streamwright.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.loop.ManualClock;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

final class LogProbeTest {
    private static final TopicPartition AVAILABLE = new TopicPartition("input", 0);
    private static final TopicPartition UNAVAILABLE = new TopicPartition("input", 1);
    private static final Map<TopicPartition, Long> POSITIONS = Map.of(AVAILABLE, 0L, UNAVAILABLE, 0L);

    private final ManualClock clock = new ManualClock();

    @Test
    void endOffsets_areRequestedEverySecondOnlyWhileWatched_notBecauseTheSummaryReadsThem() {
        try (EngineLog log = LogProviders.installed().open("memory:log-probe", Map.of())) {
            log.topics().create(new TopicSpec("input", 1, Map.of()));
            var probe = new LogProbe(clock);
            probe.start(log, Map.of(new TopicPartition("input", 0), 0L));
            clock.setMs(1_000);

            assertThat(probe.offsets().end()).hasSize(1);
            assertThat(probe.isDue()).isFalse();
            probe.watch();
            assertThat(probe.isDue()).isTrue();
        }
    }

    @Test
    void deletedTopic_hidesNoOtherPartitionsEndOffset() {
        try (EngineLog log = LogProviders.installed().open("memory:log-probe-deleted", Map.of())) {
            log.topics().create(new TopicSpec("input", 1, Map.of()));
            var probe = new LogProbe(clock);

            probe.start(log, Map.of(AVAILABLE, 0L, new TopicPartition("deleted", 0), 0L));

            assertThat(probe.offsets().stable()).containsOnlyKeys(AVAILABLE);
        }
    }

    @Test
    void lateResponse_isNoOutageWhileTasksCommitInputOfItsPartitions() {
        var probe = new LogProbe(clock);
        probe.start(logWith(call -> {}), POSITIONS);
        clock.setMs(10_000);
        assertThat(probe.outageMs()).hasValue(10_000);

        probe.served(Set.of(AVAILABLE));

        assertThat(probe.outageMs()).isEmpty();
    }

    @Test
    void unavailablePartition_isAnOutageAlthoughTasksCommitInputOfOthers() {
        var probe = new LogProbe(clock);
        probe.start(logWith(Runnable::run), POSITIONS);
        clock.setMs(10_000);
        probe.served(Set.of(AVAILABLE));
        probe.start(logWith(call -> {}), POSITIONS);

        probe.served(Set.of(AVAILABLE));

        assertThat(probe.outageMs()).hasValue(10_000);
    }

    private static EngineLog logWith(Executor calls) {
        LogAdmin topics = Reflection.newProxy(
                LogAdmin.class,
                (proxy, method, arguments) -> Map.of(
                        AVAILABLE,
                        CompletableFuture.completedFuture(0L),
                        UNAVAILABLE,
                        CompletableFuture.failedFuture(new TimeoutException("no leader"))));
        return Reflection.newProxy(
                EngineLog.class, (proxy, method, arguments) -> method.getName().equals("topics") ? topics : calls);
    }
}
