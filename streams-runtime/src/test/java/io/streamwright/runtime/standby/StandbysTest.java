package io.streamwright.runtime.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.TaskCorruptedException;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Jitter;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.disk.TaskDirectories;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.runtime.status.HungWorkers;
import io.streamwright.runtime.status.StatusBoard;
import io.streamwright.task.StandbyTask;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby that fails is retried later, and blocks nothing else. */
final class StandbysTest {
    private static final TaskId TASK = new TaskId(0, 0);
    private static final int WAIT_SECONDS = 30;

    @TempDir
    Path directory;

    private final TaskDirectories directories = new TaskDirectories();
    private final FaultyLog faults = new FaultyLog();
    private final EngineLog log = faults.open("memory:standbys", Map.of());
    private final HungWorkers hung = new StatusBoard(Clock.system()).hungWorkers();
    private final BlockingQueue<RuntimeException> uncaught = new LinkedBlockingQueue<>();
    private final BlockingQueue<TaskId> openings = new LinkedBlockingQueue<>();
    private final CompletableFuture<@Nullable RuntimeException> ended = new CompletableFuture<>();

    @AfterEach
    void closeLog() {
        faults.clear();
        log.close();
    }

    private Standbys standbys(Function<TaskId, StandbyTask> opener) {
        ErrorRules errors = new ErrorRules(
                ErrorClassifier.standard(), new CategoryTransactionErrorHandler(), 1_000, 1_000, 1, Jitter.NONE);
        return new Standbys(
                "copies",
                log,
                new StandbySupport(
                        new StandbySupport.Settings("app", 10, 0, errors, Clock.system()),
                        opener,
                        directories,
                        new LocalState(directory, directories, () -> Set.of(TASK), task -> 0),
                        new StandbyReports(),
                        new LocalTasks(),
                        () -> {},
                        new Retrying(),
                        new PartitionLookups(log),
                        thread -> hung.watchFollower(thread, 50, directory)));
    }

    private final class Retrying implements Supervisor {
        @Override
        public boolean shouldRetry(RuntimeException failure) {
            uncaught.add(failure);
            return true;
        }

        @Override
        public void shutDown(RuntimeException failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void threadEnded(String loop, @Nullable RuntimeException failure) {
            ended.complete(failure);
        }
    }

    @Test
    void storeAsksForARestart_taskIsOpenedAgainWithoutAFailure() throws Exception {
        Standbys standbys = standbys(task -> {
            openings.add(task);
            throw new TaskCorruptedException(Set.of(task));
        });

        standbys.follow(Set.of(TASK));

        await().until(() -> openings.size() > 1);
        standbys.requestClose();
        assertThat(ended.get(WAIT_SECONDS, TimeUnit.SECONDS)).isNull();
        assertThat(uncaught).isEmpty();
    }

    @Test
    void taskThatCannotBeOpened_isTriedAgain() throws Exception {
        Standbys standbys = standbys(task -> {
            openings.add(task);
            throw new StreamsException("the disk is full");
        });

        standbys.follow(Set.of(TASK));

        assertThat(openings.poll(WAIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(TASK);
        assertThat(openings.poll(WAIT_SECONDS, TimeUnit.SECONDS)).isEqualTo(TASK);
        standbys.requestClose();
        assertThat(ended.get(WAIT_SECONDS, TimeUnit.SECONDS)).isNull();
    }

    @Test
    void threadBlocks_isFoundButMovesNoTasks() throws Exception {
        var released = new CompletableFuture<StandbyTask>();
        Standbys standbys = standbys(task -> released.join());

        standbys.follow(Set.of(TASK));

        try {
            await().until(() -> hung.finding().isPresent());
            assertThat(hung.finding().orElseThrow()).startsWith("Thread copies hangs");
            assertThat(hung.workers()).isEmpty();
        } finally {
            standbys.requestClose();
            released.completeExceptionally(new StreamsException("the disk is gone"));
        }
        assertThat(ended.get(WAIT_SECONDS, TimeUnit.SECONDS)).isNull();
        assertThat(hung.finding()).isEmpty();
    }

    @Test
    void loopThatCannotBegin_isNotWaitedFor() {
        faults.at(LogCall.OPEN_READER).fail(() -> new TimeoutException("no reader"));
        Standbys standbys = standbys(task -> {
            throw new IllegalStateException("nothing opens " + task);
        });

        assertThatThrownBy(() -> standbys.follow(Set.of(TASK))).hasMessageContaining("no reader");

        assertThat(ended).isCompletedWithValue(null);
    }
}
