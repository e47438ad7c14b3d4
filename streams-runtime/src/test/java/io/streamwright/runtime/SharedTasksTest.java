package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.testing.Fault;
import io.streamwright.testing.InMemorySink;
import io.streamwright.testing.LogCall;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instances come and go; they share the tasks, and nothing is lost or counted twice. */
@Tag("slow")
final class SharedTasksTest extends SharedGroupFixture {
    private static final String POISON = "poison";

    @Test
    void instancesShareTheTasks_andThoseThatStayAreNotOpenedAgain() throws Exception {
        checkThatASecondInstanceTakesItsShare();
    }

    @Test
    void instanceThatTheGroupForgot_writesNothingMore_andComesBack() throws Exception {
        StreamsApp first = start("first");
        StreamsApp second = start("second");
        awaitShare(first, 2);
        awaitShare(second, 2);
        write();
        awaitCaughtUp(first, second);

        SharedGroup.Member forgotten = group.forgetOldest();
        awaitShare(second, PARTITIONS);
        write(); // both read it
        awaitCaughtUp(second);
        assertCountedOnce();

        group.tell(forgotten);
        awaitShare(first, 2);
        awaitShare(second, 2);
        write();
        awaitCaughtUp(first, second);
        assertCountedOnce();
    }

    @Test
    void frozenInstanceWhoseSinkTopicWasPurged_comesBack() throws Exception {
        var sink = new InMemorySink<String, String>();
        StreamsApp first = startWriting("first", sink);
        awaitShare(first, 2 * PARTITIONS);
        write();
        awaitCaughtUp(first);
        Fault frozen = log.at(LogCall.POLL).hold();
        frozen.awaitFired(AppHarness.LONG);

        SharedGroup.Member forgotten = group.forgetOldest();
        StreamsApp second = startWriting("second", sink);
        awaitShare(second, 2 * PARTITIONS);
        write();
        awaitCaughtUp(second);
        LogAdmin topics = harness.log().topics();
        String sinkTopic = Iterables.getOnlyElement(Sets.filter(topics.names(), name -> name.startsWith(id + "-db")));
        topics.deleteRecordsBefore(topics.endOffsets(List.of(new TopicPartition(sinkTopic, 0))));
        frozen.release();
        await().atMost(AppHarness.LONG).until(() -> forgotten.refusals() > 1 || first.state() != State.RUNNING);
        group.tell(forgotten);

        awaitShare(first, PARTITIONS);
        write();
        awaitCaughtUp(first, second);
        assertThat(sink.records()).hasSize(3 * KEYS.size());
    }

    private StreamsApp startWriting(String instance, InMemorySink<String, String> sink) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in").writeTo("db", sink);
        StreamsApp app = prepare(builder.build(), instance);
        app.start();
        return app;
    }

    @Test
    void tasksThatWereLostAndComeBackWhileTheyClose_areNobodyElsesMeanwhile() throws Exception {
        StreamsApp first = start("first");
        awaitShare(first, PARTITIONS);

        Halt halt = new Halt("first");
        StreamsApp second;
        try {
            group.tell(group.forgetOldest());
            group.settle(); // it is given all tasks again, and cannot even close them yet
            second = start("second");
            await().atMost(AppHarness.LONG)
                    .until(() -> second.status().readiness().ok());
            assertThat(tasksOf(second)).isZero();
            assertThat(openings).containsOnlyKeys("first 0_0", "first 0_1", "first 0_2", "first 0_3");
        } finally {
            halt.end();
        }

        awaitShare(first, 2);
        awaitShare(second, 2);
        awaitCaughtUp(first, second);
        assertCountedOnce();
    }

    @Test
    void instanceWithAnotherTopology_isRefused_andTheOthersContinue() throws Exception {
        StreamsApp first = start("first");
        awaitShare(first, PARTITIONS);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(id + "-in").groupByKey().count(Materialized.as("other-counts"));
        Properties settings = harness.settings(
                StreamsConfig.APPLICATION_ID_CONFIG,
                id,
                StreamsConfig.STATE_DIR_CONFIG,
                directory.resolve("other").toString());

        try (StreamsApp other = harness.app(builder.build(), settings)) {
            other.start();
            assertThat(AppHarness.awaitFailure(other))
                    .hasMessageContaining("this instance cannot join application " + id)
                    .hasMessageContaining("Topology.describe()");
        }

        write();
        awaitCaughtUp(first);
        assertCountedOnce();
        assertThat(tasksOf(first)).isEqualTo(PARTITIONS);
    }

    @Test
    void oneThatFailsForAll_stopsAll() throws Exception {
        StreamsApp first = start("first");
        onRecord = (instance, record) -> {
            if (instance.equals("second") && record.value().equals(POISON)) {
                throw new IllegalStateException(instance + " cannot bear it");
            }
        };
        StreamsApp second = prepare("second");
        second.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.SHUTDOWN_APPLICATION);
        second.start();
        awaitShare(first, 2);
        awaitShare(second, 2);

        write(POISON); // the first only forwards it

        assertThat(AppHarness.awaitFailure(first))
                .hasMessageContaining("asked all of them to shut down")
                .hasMessageContaining("second cannot bear it");
        assertThat(AppHarness.awaitFailure(second)).hasMessageContaining("second cannot bear it");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void instancesComeAndGoAtRandom(long seed) throws Exception {
        Random random = new Random(seed);
        List<StreamsApp> running = new ArrayList<>(List.of(start("instance-0")));
        List<SharedGroup.Member> forgotten = new ArrayList<>();
        for (int step = 1; step <= 12; step++) {
            switch (random.nextInt(4)) {
                case 0 -> running.add(start("instance-" + step));
                case 1 -> {
                    if (running.size() > 1) {
                        running.remove(random.nextInt(running.size())).close();
                    }
                }
                case 2 -> {
                    if (running.size() > 1 && forgotten.isEmpty()) {
                        forgotten.add(group.forgetOldest());
                    }
                }
                default -> {
                    forgotten.forEach(group::tell);
                    forgotten.clear();
                }
            }
            write();
        }
        forgotten.forEach(group::tell);
        await().atMost(AppHarness.LONG)
                .until(() -> running.stream().allMatch(app -> app.state() == State.RUNNING)
                        && running.stream()
                                        .mapToInt(SharedTasksFixture::tasksOf)
                                        .sum()
                                == PARTITIONS);
        awaitCaughtUp(running.toArray(StreamsApp[]::new));
        assertCountedOnce();
    }

    @Test
    void instanceThatIsBusyForLong_keepsNobodyFromComingOrGoing() throws Exception {
        StreamsApp steady = start("steady");
        StreamsApp busy = start("busy");
        StreamsApp leaving = start("leaving");
        await().atMost(AppHarness.LONG)
                .until(() -> tasksOf(steady) + tasksOf(busy) + tasksOf(leaving) == PARTITIONS
                        && tasksOf(busy) > 0
                        && tasksOf(leaving) > 0);

        Halt halt = new Halt("busy");
        int generation = group.generation();

        StreamsApp coming = start("coming");
        try {
            awaitShare(coming, 1);
            leaving.close();
            write();
            awaitCaughtUp(steady, coming); // while the other is still busy
        } finally {
            halt.end();
        }

        awaitCaughtUp(steady, busy, coming);
        assertCountedOnce();
        assertThat(group.generation() - generation).as("rebalances").isLessThanOrEqualTo(8);
    }

    @Test
    void processorThatFailsToCloseWhenItsTaskIsLost_isUpToTheHandler() throws Exception {
        List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
        StreamsApp first = prepare("first");
        first.setUncaughtExceptionHandler(failure -> {
            failures.add(failure);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        first.start();
        awaitShare(first, PARTITIONS);
        onClose = instance -> {
            throw new IllegalStateException("cannot close");
        };

        group.tell(group.forgetOldest());
        await().atMost(AppHarness.LONG).until(() -> openings.values().stream().allMatch(opened -> opened == 2));
        onClose = instance -> {};

        write();
        awaitCaughtUp(first);
        assertCountedOnce();
        assertThat(failures)
                .hasSize(PARTITIONS)
                .allSatisfy(failure -> assertThat(failure).hasStackTraceContaining("cannot close"));
    }

    @Test
    void instanceWithMoreWorkers_runsMoreTasks() throws Exception {
        StreamsApp first = start("first");
        StreamsApp second = start("second");
        awaitShare(first, 2);
        awaitShare(second, 2);

        first.addStreamThread();
        first.addStreamThread();
        awaitShare(first, 3);
        awaitShare(second, 1);

        first.removeStreamThread();
        first.removeStreamThread();
        awaitShare(first, 2);
        awaitShare(second, 2);
        write();
        awaitCaughtUp(first, second);
        assertCountedOnce();
    }

    @Test
    void workerThatWasRemoved_doesNotComeBackWithTheNextRebalance() {
        StreamsApp first = prepare("first", StreamsConfig.NUM_STREAM_THREADS_CONFIG, "2");
        first.start();
        awaitShare(first, PARTITIONS);
        assertThat(first.removeStreamThread()).isPresent();

        StreamsApp second = start("second");
        awaitShare(second, 2);
        second.close();
        awaitShare(first, PARTITIONS);

        assertThat(first.metadataForLocalThreads()).hasSize(1);
    }

    @Test
    void workerWhoseTaskFailsOnce_continuesWithoutARebalance() throws Exception {
        AtomicBoolean failed = new AtomicBoolean();
        StreamsApp app = prepare("first", StreamsConfig.NUM_STREAM_THREADS_CONFIG, "2");
        List<Long> found = new ArrayList<>();
        app.setUncaughtExceptionHandler(failure -> {
            found.add(app.store(StoreQueryParameters.fromNameAndType(
                            "counts", QueryableStoreTypes.<String, Long>keyValueStore()))
                    .get(KEYS.get(0)));
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        app.start();
        awaitShare(app, PARTITIONS);
        write();
        awaitCaughtUp(app);
        int generation = group.generation();
        onRecord = (instance, record) -> {
            if (record.key().equals(KEYS.get(0)) && failed.compareAndSet(false, true)) {
                throw new IllegalStateException("once");
            }
        };

        write();
        awaitCaughtUp(app);

        assertCountedOnce();
        assertThat(found).as("what was found in the store meanwhile").containsExactly(1L);
        assertThat(app.progress().aborts())
                .as("only the task that failed was interrupted")
                .isEqualTo(1);
        assertThat(group.generation()).isEqualTo(generation);
    }
}
