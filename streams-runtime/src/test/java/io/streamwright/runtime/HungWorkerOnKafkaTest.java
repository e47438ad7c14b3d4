package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ObjectArrays;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import io.streamwright.loop.Pause;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An instance that cannot run its tasks leaves them to the others, long before its session would expire. */
@Tag("broker")
final class HungWorkerOnKafkaTest extends SharedTasksFixture {
    private static final String LONG_SESSION_MS = "600000";

    private final CountDownLatch released = new CountDownLatch(1);

    @Override
    AppHarness open() {
        return new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
    }

    @Test
    void workerHangs_anotherInstanceTakesItsTasks_andEachRecordCountsOnce() throws InterruptedException {
        checkHang("instance");
    }

    @Test
    @LongRuns.Only
    void workerHangsWithATransactionalIdForEachTask_eachRecordCountsOnce() throws InterruptedException {
        checkHang("task");
    }

    private void checkHang(String scope) throws InterruptedException {
        StreamsApp hung = startWith("hung", "max.poll.interval.ms", "1000", "transaction.scope", scope);
        StreamsApp other = startWith("other", "transaction.scope", scope);
        awaitShare(hung, 2);
        awaitShare(other, 2);

        try {
            hang();
            awaitShare(other, PARTITIONS);
            awaitCaughtUp(other);
            assertCountedOnce();
            assertThat(hung.status().liveness().ok()).isFalse();
        } finally {
            released.countDown();
        }

        awaitShare(hung, 2);
        awaitShare(other, 2);
        write();
        awaitCaughtUp(hung, other);
        assertCountedOnce();
        assertThat(hung.status().errors()).noneMatch(error -> error.outcome() == ErrorEvent.Outcome.SHUT_DOWN);
    }

    @Test
    void soleInstanceHangs_keepsItsTasksUntilAnotherJoins() throws InterruptedException {
        StreamsApp hung = startWith("hung", "max.poll.interval.ms", "1000");
        awaitShare(hung, PARTITIONS);

        try {
            Warnings.infoOf("io.streamwright.log.kafka.KafkaMembership", log -> {
                hang();
                await().atMost(AppHarness.LONG).until(() -> log.get().contains("has no other to take them"));
            });
            assertThat(tasksOf(hung)).isEqualTo(PARTITIONS);

            StreamsApp other = startWith("other");
            awaitShare(other, PARTITIONS);
            awaitCaughtUp(other);
        } finally {
            released.countDown();
        }

        hung.close();
        assertThat(hung.failure()).isEmpty();
        assertCountedOnce();
    }

    @Test
    @LongRuns.Only
    void recordIsSlowOnEveryInstance_itsTaskStopsMoving_andEachRecordCountsOnce() {
        List<StreamsApp> apps = List.of(
                startWith("first", "max.poll.interval.ms", "1000"),
                startWith("second", "max.poll.interval.ms", "1000"));
        apps.forEach(app -> awaitShare(app, 2));
        onRecord = (instance, record) -> {
            if (record.key().equals(KEYS.get(0))) {
                Pause.forMs(3_000);
            }
        };

        write();

        await().atMost(AppHarness.LONG.multipliedBy(2))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(this::assertCountedOnce);
        assertThat(apps).allMatch(app -> app.failure().isEmpty());
    }

    /** Writes until the instance has a record: on a busy machine, it may have left the group for a moment. */
    private void hang() {
        var reached = new AtomicBoolean();
        onRecord = (instance, record) -> {
            if (instance.equals("hung")) {
                reached.set(true);
                Uninterruptibles.awaitUninterruptibly(released);
            }
        };
        await().atMost(AppHarness.LONG).pollInSameThread().until(() -> {
            write();
            return reached.get();
        });
    }

    private StreamsApp startWith(String instance, String... settings) {
        StreamsApp app = prepare(
                instance,
                ObjectArrays.concat(settings, new String[] {"session.timeout.ms", LONG_SESSION_MS}, String.class));
        app.start();
        return app;
    }
}
