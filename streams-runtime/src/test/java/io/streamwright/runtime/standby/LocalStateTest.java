package io.streamwright.runtime.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.errors.LockException;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.disk.TaskDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An instance's report of the state on its disk. */
final class LocalStateTest {
    private static final TaskId TASK = new TaskId(0, 0);

    @TempDir
    Path directory;

    private final List<TaskId> openings = new ArrayList<>();
    private final TaskDirectories directories = new TaskDirectories();
    private long onDisk = 100;
    private LocalState state;

    @BeforeEach
    void makeState() throws IOException {
        Files.createDirectory(directory.resolve(TASK.toString()));
        state = new LocalState(directory, directories, () -> Set.of(TASK, new TaskId(0, 1)), this::open);
    }

    private long open(TaskId task) {
        openings.add(task);
        if (onDisk < 0) {
            throw new LockException("somebody has it");
        }
        return onDisk;
    }

    @Test
    void stateThatRests_isOpenedOnce() {
        assertThat(state.positions(Set.of())).isEqualTo(Map.of(TASK, 100L));
        assertThat(state.positions(Set.of())).isEqualTo(Map.of(TASK, 100L));
        assertThat(openings).containsExactly(TASK);
    }

    @Test
    void stateThatWorkersHave_isNotTouched() {
        assertThat(state.positions(Set.of(TASK))).isEmpty();
        assertThat(openings).isEmpty();
    }

    /** An evicted instance closes its tasks between two rebalances, so neither sees them running. */
    @Test
    void stateOfATaskThatRanMeanwhile_isLookedAtAgain() {
        state.positions(Set.of());

        state.changed(TASK);
        onDisk = 500;

        assertThat(state.positions(Set.of())).isEqualTo(Map.of(TASK, 500L));
    }

    @Test
    void directoryIsReserved_isNotOpenedUntilItIsReleased() {
        directories.reserve(TASK, () -> {});
        assertThat(state.positions(Set.of())).isEmpty();
        assertThat(openings).isEmpty();

        directories.release(TASK);
        assertThat(state.positions(Set.of())).isEqualTo(Map.of(TASK, 100L));
    }

    @Test
    void taskIsAssignedWhileItsPositionsAreRead_workerGetsItAfterwards() {
        List<String> events = new ArrayList<>();
        var reading = new LocalState(directory, directories, () -> Set.of(TASK), task -> {
            directories.reserve(task, () -> events.add("assigned"));
            events.add("read");
            return 100;
        });

        reading.positions(Set.of());

        assertThat(events).containsExactly("read", "assigned");
    }

    @Test
    void stateThatIsInUse_isAskedForAgain() {
        onDisk = -1;
        assertThat(state.positions(Set.of())).isEmpty();
        onDisk = 100;
        assertThat(state.positions(Set.of())).isEqualTo(Map.of(TASK, 100L));
    }
}
