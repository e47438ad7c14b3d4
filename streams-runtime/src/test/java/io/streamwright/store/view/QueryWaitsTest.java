package io.streamwright.store.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class QueryWaitsTest {
    private final ManualClock clock = new ManualClock();
    private final AtomicInteger wakeups = new AtomicInteger();
    private final QueryWaits waits = new QueryWaits(clock, Duration.ofSeconds(3), wakeups::incrementAndGet);

    @Test
    void severalQueriesWait_taskIsWokenAndAskedOnce() {
        var writes = new Writes();
        writes.duringWait = () -> {
            writes.duringWait = () -> {
                assertThat(waits.takeCommitRequest()).isTrue();
                assertThat(waits.takeCommitRequest()).isFalse();
                writes.isDecided = true;
            };
            assertThat(waits.await(writes)).isTrue();
        };

        assertThat(waits.await(writes)).isTrue();
        assertThat(wakeups).hasValue(1);
    }

    @Test
    void awaitedTransactionIsCommitting_nextOneIsNotRequested() {
        Writes writes = committingInTime();

        assertThat(waits.await(writes)).isTrue();
        assertThat(waits.takeCommitRequest()).isFalse();
    }

    @Test
    void waitInVain_queriesWaitAgainOnceThatTransactionIsDecided() {
        var slow = new Writes();
        assertThat(waits.await(slow)).isFalse();
        assertThat(waits.await(committingInTime())).isFalse();

        slow.isDecided = true;

        assertThat(waits.await(committingInTime())).isTrue();
    }

    @Test
    void twoWaitsInVainInARow_queriesDoNotWaitForAWhile() {
        waitInVain();
        waitInVain();
        assertThat(waits.await(committingInTime())).isFalse();

        clock.setMs(QueryWaits.PAUSE_MS);

        assertThat(waits.await(committingInTime())).isTrue();
    }

    @Test
    void waitSucceedsBetweenTwoInVain_queriesStillWait() {
        waitInVain();
        assertThat(waits.await(committingInTime())).isTrue();
        waitInVain();

        assertThat(waits.await(committingInTime())).isTrue();
    }

    private void waitInVain() {
        var slow = new Writes();
        assertThat(waits.await(slow)).isFalse();
        slow.isDecided = true;
    }

    private static Writes committingInTime() {
        var writes = new Writes();
        writes.duringWait = () -> writes.isDecided = true;
        return writes;
    }

    private static final class Writes implements PendingWrites {
        private Runnable duringWait = () -> {};
        private boolean isDecided;

        @Override
        public boolean match(Predicate<WrittenKeys> test) {
            return true;
        }

        @Override
        public boolean isOpen() {
            return !isDecided;
        }

        @Override
        public boolean isDecided() {
            return isDecided;
        }

        @Override
        public boolean awaitDecision(Duration timeout) {
            duringWait.run();
            return isDecided;
        }
    }
}
