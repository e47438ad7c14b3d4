package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.log.kafka.KafkaBroker;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/**
 * Restarts a broker while records are being processed, so that their commit meets the outage.
 *
 * <p>No transaction is ending when the broker goes down, because it could then skip the commit markers (KAFKA-20734),
 * which no client can write.
 */
final class BrokerOutage {
    private final KafkaBroker broker;

    private volatile CountDownLatch down = new CountDownLatch(0);
    private volatile boolean isReached;

    BrokerOutage(KafkaBroker broker) {
        this.broker = broker;
    }

    /** The topology must call this with each input record. */
    void onRecord() {
        isReached = true;
        Uninterruptibles.awaitUninterruptibly(down);
    }

    /**
     * Lets the instances catch up, writes input, and restarts the broker while they process it.
     *
     * @param end stops or kills the broker
     */
    void restart(Consumer<KafkaBroker> end, Runnable writeInput, StreamsApp... instances) throws InterruptedException {
        for (StreamsApp instance : instances) {
            assertThat(instance.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
        isReached = false;
        down = new CountDownLatch(1);
        try {
            writeInput.run();
            await().atMost(AppHarness.LONG).until(() -> isReached);
            end.accept(broker);
        } finally {
            down.countDown();
        }
        broker.start();
    }
}
