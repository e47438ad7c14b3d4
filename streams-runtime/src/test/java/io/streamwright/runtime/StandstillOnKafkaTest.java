package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.kafka.KafkaBroker;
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
    void stoppedBroker_makesAnIdleApplicationUnready_untilItIsBack() throws Exception {
        try (KafkaBroker broker = KafkaBroker.start(Map.of())) {
            connect(broker.address());
            try (StreamsApp app = app(copy(), "disk")) {
                app.start();
                awaitCaughtUp(app);
                soon().until(() -> app.status().readiness().ok());

                broker.kill();

                awaitWait(
                        app,
                        FIRST,
                        Wait.Kind.BROKER,
                        "Waits for the brokers at " + broker.address() + ", which have not answered for \\d+ s\\.");
                InstanceStatus status = app.status();
                assertThat(status.readiness().ok()).isFalse();
                assertThat(status.readiness().reason()).startsWith("The brokers have not answered for ");
                assertThat(status.liveness().ok()).isTrue();

                broker.start();

                soon().until(() -> app.status().readiness().ok());
                awaitWait(app, FIRST, Wait.Kind.INPUT, "Waits for new records on .*");
            }
            closeLog();
        }
    }
}
