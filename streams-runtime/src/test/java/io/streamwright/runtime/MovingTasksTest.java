package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.runtime.StreamsApp.State;
import org.junit.jupiter.api.Test;

final class MovingTasksTest extends SharedGroupFixture {
    @Test
    void ownerHasNotClosedAMovingTask_bothRebalanceButStayReady() {
        StreamsApp first = start("first");
        awaitShare(first, PARTITIONS);
        Halt halt = new Halt("first");
        StreamsApp second;
        try {
            second = start("second");
            await().atMost(AppHarness.LONG).until(() -> tasksOf(first) == 2);
            await().atMost(AppHarness.LONG)
                    .until(() -> second.status().readiness().ok());

            assertThat(first.state()).isEqualTo(State.REBALANCING);
            assertThat(second.state()).isEqualTo(State.REBALANCING);
        } finally {
            halt.end();
        }

        await().atMost(AppHarness.LONG).until(second::state, State.RUNNING::equals);
        assertThat(tasksOf(second)).isPositive();
    }
}
