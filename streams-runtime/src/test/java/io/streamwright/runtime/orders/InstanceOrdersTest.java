package io.streamwright.runtime.orders;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableTable;
import io.streamwright.control.Cut;
import io.streamwright.task.input.InputLimits;
import io.streamwright.task.input.Orders;
import io.streamwright.task.input.Orders.Hold;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class InstanceOrdersTest {
    private static final TopicPartition INPUT = new TopicPartition("input", 0);

    private final InstanceOrders orders = new InstanceOrders();

    @Test
    void drain_holdsWallClockAndReplaysUntilItEnds() {
        drainAt(10, Optional.empty());
        Orders drained = orders.latest();

        orders.drain(Optional.empty());

        assertThat(drained.held()).containsExactly(Hold.WALL_CLOCK, Hold.REPLAYS);
        assertThat(drained.limits().endOf(INPUT)).isEqualTo(10);
        assertThat(drained.markId()).hasValue(7);
        assertThat(orders.latest()).isEqualTo(Orders.NONE);
    }

    @Test
    void drainOfShadow_staysBehindTheOriginal() {
        shadowAt(4);

        drainAt(10, Optional.empty());

        assertThat(orders.latest().limits().endOf(INPUT)).isEqualTo(4);
    }

    @Test
    void cutOfShadow_overridesItsLimitsAndHoldsEventTime() {
        shadowAt(4);
        var cut = new Cut("shadow", false, ImmutableTable.of(0, "store", 99L));

        drainAt(10, Optional.of(cut));

        assertThat(orders.latest().limits().endOf(INPUT)).isEqualTo(10);
        assertThat(orders.latest().held()).containsExactly(Hold.WALL_CLOCK, Hold.EVENT_TIME, Hold.REPLAYS);
        assertThat(orders.latest().timeFloors()).isEqualTo(cut.floors());
        assertThat(orders.latest().writesCopies()).isTrue();
    }

    @Test
    void live_ignoresLateReportsOfTheShadow() {
        orders.goLive();

        shadowAt(4);

        assertThat(orders.latest()).isEqualTo(Orders.NONE);
    }

    @Test
    void userResumesWhileAGlobalStoreIsStuck_recordsStayHeld() {
        orders.pauseByUser(true);
        orders.awaitGlobalStores(true);

        orders.pauseByUser(false);

        assertThat(orders.latest().held()).containsExactly(Hold.RECORDS);
    }

    @Test
    void pauseForSavepoint_endsWithoutNewOrders() {
        orders.pauseUntil(100);

        assertThat(orders.latest().isQuiet(99)).isTrue();
        assertThat(orders.latest().isQuiet(100)).isFalse();
    }

    private void drainAt(long endOffset, Optional<Cut> cut) {
        orders.drain(Optional.of(new InstanceOrders.Drain(7, Set.of(), Map.of(INPUT, endOffset), Set.of(), cut)));
    }

    private void shadowAt(long endOffset) {
        orders.beginAsShadow();
        orders.limitShadow(new InputLimits(topic -> true, Map.of(INPUT, endOffset), Set.of(), false));
    }
}
