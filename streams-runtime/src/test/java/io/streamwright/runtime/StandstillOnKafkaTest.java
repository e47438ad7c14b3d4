package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.testing.LongRuns;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The standstills that depend on a real broker. */
@Tag("broker")
final class StandstillOnKafkaTest extends StandstillFixture {

    @Test
    void foreignOpenTransaction_isNamed() throws Exception {
        connect(LogKind.KAFKA);
        try (StreamsApp app = app(copy(), "disk")) {
            app.start();
            awaitCaughtUp(app);
            assertOpenTransactionIsNamed(app);
        }
    }

    @Test
    @LongRuns.Only
    void stoppedBroker_isNamedByIdleAndBusyTasks_andFailsReadinessUntilItIsBack() throws Exception {
        try (KafkaBroker broker = KafkaBroker.start(Map.of())) {
            connect(broker.address());
            try (StreamsApp app = app(idleAndBusy(), "disk", "transaction.timeout.ms", "2000")) {
                app.start();
                awaitTask(app, BUSY, task -> task.records() > 2);
                soon().until(() -> app.status().readiness().ok());

                broker.kill();

                awaitWait(
                        app,
                        FIRST,
                        Wait.Kind.BROKER,
                        "Waits for the brokers at " + broker.address()
                                + ", of which at least one has not responded for \\d+ s\\. Has had work and no commit .*");
                awaitWait(app, BUSY, Wait.Kind.BROKER, ".*");
                InstanceStatus status = app.status();
                assertThat(status.readiness().ok()).isFalse();
                assertThat(status.readiness().reason()).contains("no commit", "BROKER");
                assertThat(status.liveness().ok()).isTrue();

                broker.start();

                soon().until(() -> app.status().readiness().ok());
                awaitWait(app, FIRST, Wait.Kind.INPUT, "Waits for new records on .*");
            }
            closeLog();
        }
    }
}
