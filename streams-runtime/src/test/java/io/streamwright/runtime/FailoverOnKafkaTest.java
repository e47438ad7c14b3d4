package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.Proxies;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The second of two instances has faulty clients. No session expires during a test. */
@Tag("broker")
final class FailoverOnKafkaTest extends SharedTasksFixture {
    private final KafkaBroker broker = KafkaBroker.shared();
    private final AtomicInteger heartbeats = new AtomicInteger();

    private volatile boolean stutters;
    private volatile CompletableFuture<Boolean> reconnected = CompletableFuture.completedFuture(true);
    private StreamsApp first;
    private StreamsApp second;

    @Override
    AppHarness open() {
        return new AppHarness(
                directory, new SuppliedClients(LogProviders.installed(), new FaultyClients()), broker.address());
    }

    @BeforeEach
    void startBoth() {
        first = startWatching("first");
        second = startWatching("second");
        awaitEvenShares();
    }

    private StreamsApp startWatching(String instance) {
        StreamsApp app = prepare(instance, "failover.timeout.ms", "2000", "consumer.session.timeout.ms", "600000");
        app.start();
        return app;
    }

    @Test
    void workingInstanceIsRemovedForItsSilence_itRejoins_andAllIsCountedOnce() {
        Map<String, Integer> before = Map.copyOf(openings);

        stutters = true;
        await().atMost(AppHarness.LONG).until(() -> {
            write();
            return !openings.equals(before);
        });
        stutters = false;

        assertBothWork();
    }

    @Test
    void instanceCannotReachTheBroker_peerTakesItsTasks_andItIsNotReadyMeanwhile() {
        reconnected = new CompletableFuture<>();
        try {
            write();
            awaitShare(first, PARTITIONS);
            await().atMost(AppHarness.LONG).untilAsserted(this::assertCountedOnce);
            assertThat(second.status().readiness().ok()).isFalse();
            assertThat(second.status().readiness().toString()).contains("has left its tasks");
        } finally {
            reconnected.complete(true);
        }

        assertBothWork();
    }

    private void awaitEvenShares() {
        awaitShare(second, PARTITIONS / 2);
        awaitShare(first, PARTITIONS / 2);
    }

    private void assertBothWork() {
        awaitEvenShares();
        write();
        await().atMost(AppHarness.LONG).untilAsserted(this::assertCountedOnce);
        await().atMost(AppHarness.LONG).until(() -> second.status().readiness().ok());
    }

    private final class FaultyClients extends DefaultKafkaClientSupplier {
        /** Four seconds of heartbeats, in three partitions. */
        private static final int BURST = 24;

        @Override
        @SuppressWarnings("unchecked") // the class literal is raw
        public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
            String client = config.get("client.id").toString();
            return Proxies.around(Producer.class, super.getProducer(config), (method, arguments, call) -> {
                if (client.startsWith("second") && method.equals("commitTransaction")) {
                    reconnected.join();
                }
                boolean isLost = stutters
                        && client.equals("second-heartbeat-producer")
                        && method.equals("send")
                        && heartbeats.getAndIncrement() / BURST % 2 == 1;
                return isLost ? new CompletableFuture<>() : call.get();
            });
        }

        @Override
        public Admin getAdmin(Map<String, Object> config) {
            boolean isFaulty = config.get("client.id").toString().startsWith("second");
            return Proxies.around(Admin.class, super.getAdmin(config), (method, arguments, call) -> {
                if (isFaulty && method.equals("listTransactions") && !reconnected.isDone()) {
                    arguments[0] = new ListTransactionsOptions().timeoutMs(0);
                }
                return call.get();
            });
        }
    }
}
