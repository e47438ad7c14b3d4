package io.streamwright.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.lock.ProcessLock;
import io.streamwright.loop.ManualClock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.TaskStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** State of tasks that have left is deleted, and no other. */
final class AbandonedStateTest {
    private static final TaskId HERE = new TaskId(0, 0);
    private static final TaskId AWAY = new TaskId(0, 1);
    private static final Duration DELAY = Duration.ofMinutes(10);

    @TempDir
    private Path path;

    private final ManualClock clock = new ManualClock();
    private final List<TaskId> deleted = new ArrayList<>();
    private final TaskDirectories directories = new TaskDirectories();
    private AbandonedState state;

    @BeforeEach
    void fill() throws IOException {
        for (String name : List.of(HERE.toString(), AWAY.toString(), "global")) {
            Files.createDirectories(path.resolve(name).resolve("rows"));
            Files.writeString(path.resolve(name).resolve("rows").resolve("1.sst"), "x");
        }
        state = new AbandonedState(new StateDirectory(path), directories, DELAY, clock, deleted::add);
    }

    @Test
    void taskThatIsAwayForTheDelay_losesItsState() {
        state.tasksHere(Set.of(HERE));
        state.look();
        clock.advance(DELAY.minusMillis(1));
        state.look();
        assertThat(left()).containsExactlyInAnyOrder("0_0", "0_1", "global");

        clock.advance(Duration.ofMillis(1));
        state.look();

        assertThat(left()).containsExactlyInAnyOrder("0_0", "global");
        assertThat(deleted).containsExactly(AWAY);
    }

    @Test
    void revokedTaskThatAWorkerHasYetToOpen_keepsItsState() {
        directories.reserve(AWAY, () -> {});
        state.tasksHere(Set.of(HERE));
        state.look();
        clock.advance(DELAY);

        state.look();

        assertThat(left()).contains("0_1");
    }

    @Test
    void taskThatComesBack_keepsIt_andTheDelayRestarts() {
        state.tasksHere(Set.of(HERE));
        state.look();
        clock.advance(DELAY);
        state.tasksHere(Set.of(HERE, AWAY));
        state.look();
        state.tasksHere(Set.of(HERE));
        state.look();
        assertThat(left()).contains("0_1");

        clock.advance(DELAY);
        state.look();
        assertThat(left()).doesNotContain("0_1");
    }

    @Test
    void beforeTheGroupHasDecided_nothingIsDeleted() {
        state.look();
        clock.advance(DELAY.multipliedBy(10));
        state.look();
        assertThat(left()).contains("0_0", "0_1");
    }

    @Test
    void stateThatIsInUse_stays() throws IOException {
        state.tasksHere(Set.of());
        state.look();
        ProcessLock lock = ProcessLock.tryTake(path.resolve("0_1"), TaskStores.LOCK_FILE)
                .lock()
                .orElseThrow();
        try {
            clock.advance(DELAY);
            state.look();
            assertThat(left()).containsExactlyInAnyOrder("0_1", "global");
        } finally {
            lock.close();
        }
    }

    private Set<String> left() {
        String[] names = path.toFile().list();
        assertThat(names).isNotNull();
        return Set.of(names);
    }
}
