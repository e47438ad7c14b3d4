package io.streamwright.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.processor.TaskId;
import io.streamwright.runtime.InstanceStatus;
import io.streamwright.runtime.TaskReport;
import io.streamwright.runtime.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class HistoryTest {
    private final History history = new History();

    private void add(long timeMs, TaskReport... tasks) {
        var health = new InstanceStatus.Health(true, "");
        history.add(new InstanceStatus("app", timeMs, "RUNNING", health, health, List.of(tasks), List.of()));
    }

    private static TaskReport task(int partition, long records, long commitTimeMs, long latencyMs) {
        return new TaskReport(
                new TaskId(0, partition),
                TaskReport.Role.ACTIVE,
                "thread",
                "OPEN",
                records,
                List.of(new TaskReport.Input(
                        new TopicPartition("in", partition), OptionalLong.of(records), OptionalLong.of(5))),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.of(new TaskReport.Commit(commitTimeMs, Duration.ofMillis(latencyMs))),
                List.of(),
                new Wait(Wait.Kind.NOTHING, ""));
    }

    @Test
    void sample_coversOnlyWhatHappenedSinceThePreviousOne() {
        add(1000, task(0, 100, 900, 99), task(1, 100, 900, 99), task(2, 100, 900, 99));
        add(3000, task(0, 300, 2900, 10), task(1, 500, 2900, 30), task(2, 100, 900, 99));

        assertThat(history.after(0))
                .containsExactly(new History.Sample(
                        3000, 300, OptionalLong.of(15), OptionalDouble.of(20), OptionalDouble.of(30)));
    }

    @Test
    void taskThatLeavesOrReopens_causesNoNegativeRate() {
        add(1000, task(0, 1000, 0, 1), task(1, 1000, 0, 1));
        add(2000, task(0, 7, 0, 1));

        assertThat(history.after(0)).map(History.Sample::recordsPerSecond).containsExactly(7.0);
    }

    @Test
    void oldSamples_areDropped() {
        for (int second = 0; second <= 2 * History.MAX_SAMPLES; second++) {
            add(second * 1000L);
        }

        assertThat(history.after(0)).hasSize(History.MAX_SAMPLES);
        assertThat(history.after(2_000L * History.MAX_SAMPLES - 1)).hasSize(1);
    }
}
