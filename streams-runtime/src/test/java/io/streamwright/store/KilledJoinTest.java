package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import io.streamwright.process.JavaProcess;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task that is killed while it ingests files keeps all of its stores and positions at one commit. */
@Tag("process")
final class KilledJoinTest {
    private static final int KILLS = LongRuns.choose(3, 20);

    @TempDir
    private Path directory;

    @Test
    void killedTask_hasOneCommitInAllStores() throws Exception {
        Random random = new Random(47);
        for (int kill = 0; kill < KILLS; kill++) {
            JavaProcess.start(directory.resolve("process"), KilledJoin.class, directory.toString())
                    .killAfter(1 + random.nextInt(15));

            try (TaskStores stores = KilledJoin.setup(directory).open()) {
                long transactions = KilledJoin.transactions(stores);
                assertThat(transactions).isPositive();
                for (String side : KilledJoin.SIDES) {
                    try (var rows = TaskSetup.<WindowStore<Integer, Long>>store(stores, side)
                            .all()) {
                        assertThat(Iterators.size(rows)).isEqualTo(transactions * KilledJoin.ROWS_PER_TRANSACTION);
                    }
                    assertThat(stores.position(side)).isEqualTo(transactions * (KilledJoin.ROWS_PER_TRANSACTION + 1));
                }
            }
        }
    }
}
