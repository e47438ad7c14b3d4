package io.streamwright.runtime.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogClient;
import io.streamwright.log.TopicSpec;
import io.streamwright.processor.TaskId;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Consumed repartition records are deleted periodically in the background. */
final class RepartitionPurgeTest {
    private static final long INTERVAL_MS = 100;
    private static final TaskId TASK = new TaskId(1, 0);
    private static final TopicPartition PARTITION = new TopicPartition("app-words-repartition", 0);

    private final FaultyLog faults = new FaultyLog();
    private final LogClient log = faults.open("memory:repartition-purge", Map.of());
    private final Queue<Runnable> calls = new ArrayDeque<>();
    private final RepartitionPurge purge =
            new RepartitionPurge(log.topics(), calls::add, Set.of(PARTITION.topic()), INTERVAL_MS);

    @BeforeEach
    void createTopic() {
        log.topics().create(new TopicSpec(PARTITION.topic(), 1, Map.of()));
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    private void note(TaskId task, long nowMs) {
        purge.note(task, () -> Map.of(PARTITION, 0L, new TopicPartition("input", 0), 7L), nowMs);
    }

    @Test
    void purge_isDueAfterEachInterval_forEachTask() {
        note(TASK, 0);
        note(TASK, INTERVAL_MS - 1);
        assertThat(calls).isEmpty();

        note(TASK, INTERVAL_MS);
        note(new TaskId(1, 1), 0);
        note(new TaskId(1, 1), INTERVAL_MS);

        assertThat(calls).hasSize(2);
    }

    @Test
    void logThatTakesLong_keepsNoWorkerWaiting_andIsAskedOnceAtATime() {
        Fault dropping = faults.at(LogCall.DELETE_RECORDS).always().watch();
        note(TASK, 0);
        note(TASK, INTERVAL_MS);
        note(TASK, 2 * INTERVAL_MS);
        assertThat(dropping.fired()).isZero();
        assertThat(calls).hasSize(1);

        calls.remove().run();
        assertThat(dropping.fired()).isEqualTo(1);
        note(TASK, 2 * INTERVAL_MS + 1);
        assertThat(calls).hasSize(1);
    }

    @Test
    void purgeThatFailed_isTriedAgain() {
        faults.at(LogCall.DELETE_RECORDS).fail(() -> new TimeoutException("no leader"));
        note(TASK, 0);
        note(TASK, INTERVAL_MS);
        calls.remove().run();

        note(TASK, 2 * INTERVAL_MS);

        assertThat(calls).hasSize(1);
    }
}
