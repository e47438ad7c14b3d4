package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.state.KeyValueStore;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.changelog.RestoreProgress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tasks of a worker share requests and a consumer, but neither delays nor errors. */
final class RestorerTest {
    private static final String STORE = "store";
    private static final int ROUNDS = 20;

    @TempDir
    private Path directory;

    private final FakeLog log = new FakeLog();
    private final Queue<Runnable> calls = new ArrayDeque<>();
    private final List<TaskStores> opened = new ArrayList<>();
    private Restorer restorer;

    @BeforeEach
    void blockingCallsAreQueued() {
        log.calls = calls::add;
        restorer = new Restorer(log, RestoreProgress.NONE);
    }

    @AfterEach
    void close() {
        restorer.close();
        opened.forEach(TaskStores::close);
    }

    @Test
    void manyTasks_shareOneConsumerAndFourRequests() {
        List<RestoreProcess> tasks =
                IntStream.range(0, 100).mapToObj(task -> start(task, 5)).toList();

        tasks.forEach(RestoreProcess::step);
        assertThat(log.requests).as("requests on the worker").isZero();

        assertThat(run(tasks)).isEqualTo(tasks);
        assertThat(opened).allMatch(stores -> stores.position(STORE) == 5);
        assertThat(log.requests).isEqualTo(4);
        assertThat(log.readersOpened).isOne();
    }

    @Test
    void emptyChangelogs_needNoConsumer() {
        assertThat(run(List.of(start(0, 0), start(1, 0)))).hasSize(2);
        assertThat(log.readersOpened).isZero();
    }

    @Test
    void consumer_isClosedOnlyAfterTheLastRestore() {
        RestoreProcess first = start(0, 1);
        RestoreProcess second = start(1, 1);
        run(List.of(first));
        restorer.closeIfIdle(any -> false);
        assertThat(log.readersClosed).isZero();

        run(List.of(second));
        restorer.closeIfIdle(any -> false);

        assertThat(log.readersClosed).isOne();
        assertThat(run(List.of(start(2, 1)))).hasSize(1);
    }

    @Test
    void changelogWithoutALeader_delaysAndFailsOnlyItsTask() {
        var lookup = new CompletableFuture<Long>();
        log.leaderless.put(changelog(1), lookup);
        RestoreProcess healthy = start(0, 5);
        RestoreProcess stuck = start(1, 5);
        assertThat(run(List.of(healthy, stuck))).containsExactly(healthy);

        RestoreProcess later = start(2, 5);
        lookup.completeExceptionally(new TimeoutException("no leader"));

        assertThatThrownBy(stuck::step).isInstanceOf(TimeoutException.class);
        assertThat(run(List.of(later))).containsExactly(later);
    }

    @Test
    void taskThatGetsNoTurns_holdsUpNoOtherAndMissesNoRecord() {
        RestoreProcess running = start(0, 30);
        RestoreProcess skipped = start(1, 30);
        position(running, skipped);

        assertThat(run(List.of(running))).containsExactly(running);

        assertThat(run(List.of(skipped))).containsExactly(skipped);
        assertThat(TaskSetup.<KeyValueStore<String, String>>store(opened.get(1), STORE)
                        .approximateNumEntries())
                .isEqualTo(30);
    }

    @Test
    void recordsDeletedFromOneChangelog_failNoTask() {
        List<RestoreProcess> tasks = List.of(start(0, 9), start(1, 9));
        position(tasks.get(0), tasks.get(1));

        log.partition(changelog(1)).startAt(4);

        assertThat(run(tasks)).containsExactlyInAnyOrderElementsOf(tasks);
    }

    @Test
    void recordsOnTheirWay_areAwaitedInTheRestoreConsumer() {
        RestoreProcess task = start(0, 30);
        assertThat(restorer.expectsRecords()).as("during the lookups").isFalse();
        position(task);

        restorer.poll(Duration.ofMillis(7));

        assertThat(log.pollTimeouts).containsExactly(Duration.ofMillis(2));
        assertThat(log.boundedReaders).isOne();
        assertThat(restorer.expectsRecords())
                .as("before the task has taken the records")
                .isFalse();
    }

    @Test
    void interruptedPoll_failsNoTask_andKeepsTheInterrupt() {
        RestoreProcess task = start(0, 30);
        position(task);

        Thread.currentThread().interrupt();
        restorer.poll(Duration.ZERO);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(run(List.of(task))).containsExactly(task);
    }

    @Test
    void restoredStores_waitForThePrerequisite() {
        var prerequisite = new CompletableFuture<Void>();
        RestoreProcess task = start(0, 1, prerequisite);
        assertThat(run(List.of(task))).isEmpty();

        prerequisite.complete(null);

        assertThat(run(List.of(task))).containsExactly(task);
    }

    private RestoreProcess start(int task, int records) {
        return start(task, records, CompletableFuture.completedFuture(null));
    }

    private RestoreProcess start(int task, int records, CompletableFuture<Void> prerequisite) {
        IntStream.range(0, records)
                .forEach(key -> log.partition(changelog(task)).record("key " + key, "1"));
        TaskStores stores = new TaskSetup(directory.resolve("task" + task))
                .with(new TaskStore(
                        TaskSetup.strings(StoreLocation.IN_MEMORY, STORE), Optional.of(changelog(task)), true))
                .open();
        opened.add(stores);
        return restorer.start(stores, Map.of(), prerequisite);
    }

    private static TopicPartition changelog(int task) {
        return new TopicPartition("app-store-changelog", task);
    }

    private void position(RestoreProcess... tasks) {
        List.of(tasks).forEach(RestoreProcess::step);
        respond();
        List.of(tasks).forEach(RestoreProcess::step);
    }

    /** Gives the tasks turns as a worker does, and closes and returns those that complete. */
    private List<RestoreProcess> run(List<RestoreProcess> tasks) {
        List<RestoreProcess> complete = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            respond();
            restorer.poll(Duration.ZERO);
            for (RestoreProcess task : tasks) {
                if (!complete.contains(task) && !task.isWaiting() && task.step()) {
                    task.close();
                    complete.add(task);
                }
            }
        }
        return complete;
    }

    private void respond() {
        while (!calls.isEmpty()) {
            calls.remove().run();
        }
    }
}
