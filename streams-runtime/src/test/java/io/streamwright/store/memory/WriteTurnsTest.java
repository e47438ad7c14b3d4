package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class WriteTurnsTest {
    private final List<String> written = new CopyOnWriteArrayList<>();

    @Test
    void batchDoesNotFitBesideAnother_waitsForIt() throws InterruptedException {
        var turns = new WriteTurns(10, Duration.ofHours(1));
        var second = new Thread(() -> turns.run(50, () -> written.add("second")));

        turns.run(6, () -> {
            second.start();
            await().until(() -> second.getState() == Thread.State.TIMED_WAITING);
            turns.run(4, () -> written.add("small"));
            written.add("first");
        });
        second.join();

        assertThat(written).containsExactly("small", "first", "second");
    }

    @Test
    void otherBatchDoesNotEnd_isWrittenAnyway() {
        var turns = new WriteTurns(10, Duration.ofMillis(1));

        turns.run(10, () -> turns.run(10, () -> written.add("second")));

        assertThat(written).containsExactly("second");
    }
}
