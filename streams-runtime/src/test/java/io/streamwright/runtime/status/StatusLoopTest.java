package io.streamwright.runtime.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.loop.ManualClock;
import io.streamwright.loop.SteppedLoops;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StatusLoopTest {
    @Test
    @SuppressWarnings({"try", "NullAway"}) // the loop reads the rest only for a summary
    void userCodeThrowsAnError_hangsAreStillReported() {
        var clock = new ManualClock();
        var board = new StatusBoard(clock);
        var sources = new StatusSources(null, null, clock, null, board, new LocalTasks(), new RestoreReports(clock));
        Runnable failing = () -> {
            clock.setMs(1_000);
            throw new NoClassDefFoundError("a reporter's class");
        };
        try (EngineLog log = LogProviders.installed().open("memory:status-loop", Map.of());
                HungWorkers.Watch watch = board.hungWorkers().watch("worker", 1_000, Path.of("state"))) {
            Warnings.infoOf(HungWorkers.class, hangs -> {
                try (var loops = new SteppedLoops()) {
                    new StatusLoop(sources, log, -1, failing).start(loops);
                    for (long timeMs : List.of(250L, 1_250L)) {
                        clock.setMs(timeMs);
                        loops.step(clock.monotonicMs());
                    }
                    assertThat(hangs.get()).contains("Worker worker hangs");
                }
            });
        }
    }
}
