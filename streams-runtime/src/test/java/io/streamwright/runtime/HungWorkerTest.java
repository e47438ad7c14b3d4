package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Named;
import io.streamwright.runtime.InstanceStatus.Health;
import io.streamwright.runtime.status.HungWorkers;
import io.streamwright.state.Stores;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HungWorkerTest {
    private static final String FINDING = "Worker app-worker-1 hangs in task 0_0, operator stuck";

    private final CountDownLatch released = new CountDownLatch(1);

    @Test
    void userCodeBlocks_healthAndLogSayWhere_untilItReturns(@TempDir Path directory) throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.stream("in").peek((key, value) -> block(), Named.as("stuck")).to("out");
        try (var harness = new AppHarness(directory);
                StreamsApp app =
                        harness.app(builder.build(), harness.settings("consumer.max.poll.interval.ms", "200"))) {
            harness.createTopic("in", 1);
            harness.write("in", "key", "value");

            Warnings.infoOf(HungWorkers.class, log -> {
                app.start();
                try {
                    checkReports(app, log);
                } finally {
                    released.countDown();
                }
                await().atMost(AppHarness.LONG).until(() -> log.get().contains("worker app-worker-1 polls again"));
            });

            await().atMost(AppHarness.LONG).until(() -> app.status().liveness().ok());
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(harness.read("out")).containsExactly("key=value@0");
        }
    }

    @Test
    void globalProcessorBlocks_healthAndLogSaySo_untilItReturns(@TempDir Path directory) {
        var builder = new StreamsBuilder();
        builder.addGlobalStore(
                Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("names"), Serdes.String(), Serdes.String()),
                "names",
                Consumed.with(Serdes.String(), Serdes.String()),
                () -> record -> block());
        try (var harness = new AppHarness(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings("max.poll.interval.ms", "200"))) {
            harness.createTopic("names", 1);
            harness.write("names", "key", "value");

            Warnings.infoOf(HungWorkers.class, log -> {
                app.start();
                try {
                    await().atMost(AppHarness.LONG).until(() -> log.get().contains("HungWorkerTest.block("));
                    assertThat(app.status().liveness().reason()).startsWith("Thread app-global hangs");
                } finally {
                    released.countDown();
                }
            });

            await().atMost(AppHarness.LONG).until(() -> app.status().liveness().ok());
        }
    }

    private static void checkReports(StreamsApp app, Supplier<String> log) {
        await().atMost(AppHarness.LONG)
                .until(() -> app.status().liveness().reason().startsWith(FINDING));
        InstanceStatus status = app.status();
        assertThat(status.liveness())
                .isEqualTo(status.readiness())
                .extracting(Health::ok)
                .isEqualTo(false);
        assertThat(status.liveness().reason()).contains("offset 0 of in-0", "max.poll.interval.ms=200");
        await().atMost(AppHarness.LONG).until(() -> log.get().contains("HungWorkerTest.block("));
    }

    private void block() {
        Uninterruptibles.awaitUninterruptibly(released);
    }
}
