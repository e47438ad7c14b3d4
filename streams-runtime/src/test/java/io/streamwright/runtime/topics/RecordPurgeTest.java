package io.streamwright.runtime.topics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.testing.Warnings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

/** Consumed repartition records are deleted periodically in the background. */
final class RecordPurgeTest {
    private static final long INTERVAL_MS = 100;
    private static final String TOPIC = "app-words-repartition";

    private final List<Object> requests = new ArrayList<>();
    private final Queue<Runnable> calls = new ArrayDeque<>();
    private final RecordPurge purge = new RecordPurge(topics(), calls::add, Set.of(TOPIC), INTERVAL_MS, 0);

    private boolean fails;

    @Test
    void manyTasks_arePurgedByOneRequestAfterTheInterval() {
        for (int task = 0; task < 1_024; task++) {
            commit(task, 5);
            purge.purgeIfDue(INTERVAL_MS - 1);
        }
        assertThat(calls).isEmpty();

        purgeAt(INTERVAL_MS);

        assertThat(requests).hasSize(1);
        assertThat((Map<?, ?>) requests.get(0)).hasSize(1_024);
    }

    @Test
    void unchangedOffsets_areNotRequestedAgain() {
        commit(0, 5);
        commit(1, 5);
        purgeAt(INTERVAL_MS);
        requests.clear();

        commit(0, 5);
        commit(1, 5);
        purgeAt(2 * INTERVAL_MS);
        commit(0, 5);
        commit(1, 6);
        purgeAt(3 * INTERVAL_MS);

        assertThat(requests).containsExactly(Map.of(new TopicPartition(TOPIC, 1), 6L));
    }

    @Test
    void slowLog_keepsNoWorkerWaiting_andGetsOneRequestAtATime() {
        commit(0, 5);
        purge.purgeIfDue(INTERVAL_MS);
        commit(0, 6);
        purge.purgeIfDue(2 * INTERVAL_MS);
        assertThat(requests).isEmpty();
        assertThat(calls).hasSize(1);

        calls.remove().run();
        purge.purgeIfDue(2 * INTERVAL_MS + 1);

        assertThat(calls).hasSize(1);
    }

    @Test
    void failedPurge_isRetried() {
        fails = true;
        commit(0, 5);
        purgeAt(INTERVAL_MS);

        commit(0, 5);
        purgeAt(2 * INTERVAL_MS);

        assertThat(requests).hasSize(2);
    }

    @Test
    void lastingFailure_isLoggedEveryHour() {
        fails = true;

        List<String> warnings = Warnings.of(RecordPurge.class, () -> {
            for (int minute = 1; minute <= 150; minute++) {
                commit(0, 5);
                purgeAt(minute * 60_000L);
            }
        });

        assertThat(warnings).hasSize(3);
    }

    @Test
    void changelogs_arePurgedInTheSameRequest_ifTheyWereAdded() {
        var added = new TopicPartition("app-added-changelog", 0);
        purge.addChangelogs(Set.of(added.topic()));
        commit(0, 5);
        purge.noteExpired(Map.of(added, 3L, new TopicPartition("app-other-changelog", 0), 4L));

        purgeAt(INTERVAL_MS);

        assertThat(requests).containsExactly(Map.of(new TopicPartition(TOPIC, 0), 5L, added, 3L));
    }

    private void commit(int task, long offset) {
        purge.noteConsumed(Map.of(new TopicPartition(TOPIC, task), offset, new TopicPartition("input", task), 7L));
    }

    private void purgeAt(long nowMs) {
        purge.purgeIfDue(nowMs);
        while (!calls.isEmpty()) {
            calls.remove().run();
        }
    }

    private LogAdmin topics() {
        return Reflection.newProxy(LogAdmin.class, (proxy, method, arguments) -> {
            assertThat(method.getName()).isEqualTo("deleteRecordsBefore");
            requests.add(arguments[0]);
            if (fails) {
                throw new TimeoutException("no leader");
            }
            return null;
        });
    }
}
