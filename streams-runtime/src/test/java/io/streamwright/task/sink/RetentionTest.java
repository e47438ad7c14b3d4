package io.streamwright.task.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.task.input.OffsetValues;
import org.junit.jupiter.api.Test;

final class RetentionTest {
    private long nowMs = 1_000;
    private final Retention retention = new Retention(100, () -> nowMs);

    @Test
    void taskRestartsWithinTheRetention_recordsArePurgeableWhenItEnds() {
        retention.confirm(5);
        var saved = new OffsetValues();
        retention.save(saved);
        var successor = new Retention(100, () -> nowMs);
        successor.restore(saved);

        nowMs += 99;
        successor.confirm(8);
        assertThat(successor.purgeableBelow()).isZero();

        nowMs += 1;
        successor.confirm(9);
        assertThat(successor.purgeableBelow()).isEqualTo(5);
    }

    @Test
    void sinkGoesBack_recordsThatAreWrittenAgainStayForTheWholeRetention() {
        retention.confirm(5);
        nowMs += 100;

        retention.confirm(2);
        retention.confirm(5);
        nowMs += 99;
        retention.confirm(5);

        assertThat(retention.purgeableBelow()).isEqualTo(2);
    }
}
