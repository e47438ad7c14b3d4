package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsConfig;
import io.streamwright.state.RocksDBConfigSetter;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.rocksdb.Options;

/** A rebalance overtakes a worker that is still opening its tasks. */
final class SlowStoreOpeningTest extends SharedGroupFixture {
    private static final CountDownLatch OPENING = new CountDownLatch(1);
    private static final CountDownLatch MAY_OPEN = new CountDownLatch(1);

    @Test
    void taskBecomesAStandbyBeforeItsWorkerHasOpenedIt_bothInstancesRun() throws Exception {
        String standbys = StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG;
        StreamsApp first = prepare(
                "first", standbys, "1", StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG, HoldsWorkers.class.getName());
        StreamsApp second = prepare("second", standbys, "1");
        try {
            first.start();
            assertThat(Uninterruptibles.awaitUninterruptibly(OPENING, AppHarness.LONG))
                    .isTrue();
            second.start();
            await().atMost(AppHarness.LONG).until(() -> isWaiting("first-standby"));
        } finally {
            MAY_OPEN.countDown();
        }

        awaitShare(first, 2);
        awaitShare(second, 2);
        write();
        awaitCaughtUp(first, second);
        assertCountedOnce();
        await().atMost(AppHarness.LONG)
                .untilAsserted(() -> assertThat(first.status().tasks())
                        .filteredOn(task -> task.role() == TaskReport.Role.STANDBY)
                        .hasSize(2)
                        .allMatch(task -> !task.inputs().isEmpty()));
    }

    /** Returns whether a thread waits for input, which the standby thread does once it has tried to open its tasks. */
    private static boolean isWaiting(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals(name) && thread.getState() == Thread.State.TIMED_WAITING);
    }

    /** Holds up a worker that opens a store. */
    public static final class HoldsWorkers implements RocksDBConfigSetter {
        @Override
        public void setConfig(String storeName, Options options, Map<String, Object> configs) {
            if (Thread.currentThread().getName().contains("-worker-")) {
                OPENING.countDown();
                Uninterruptibles.awaitUninterruptibly(MAY_OPEN);
            }
        }

        @Override
        public void close(String storeName, Options options) {}
    }
}
