package io.streamwright.log.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

/** Brokers that are away when an application starts. */
final class ConnectionCheckTest {
    /** Nobody listens there. */
    private static final String ADDRESS = "127.0.0.1:1";

    private final AwayBrokers brokers = new AwayBrokers();

    @Test
    void brokersThatRestart_areWaitedForAsLongAsKafkasClientsWait() {
        brokers.backAt = Duration.ofSeconds(55);
        new ConnectionCheck(ADDRESS, Map.of(), brokers::ask, brokers.clock).ensure();
        assertThat(Duration.ofMillis(brokers.clock.nowMs())).isGreaterThanOrEqualTo(brokers.backAt);
    }

    @Test
    void brokersThatStayAway_areNamedWhenTheTimeoutIsOver() {
        brokers.backAt = Duration.ofSeconds(55);
        ConnectionCheck contact =
                new ConnectionCheck(ADDRESS, Map.of("default.api.timeout.ms", "10000"), brokers::ask, brokers.clock);
        assertThatThrownBy(contact::ensure)
                .isInstanceOf(TimeoutException.class)
                .hasMessageContainingAll("no broker responds", ADDRESS, "bootstrap.servers");
        assertThat(Duration.ofMillis(brokers.clock.nowMs())).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(15));
    }

    /** Their clock moves while somebody waits for them. */
    private static final class AwayBrokers {
        private final ManualClock clock = new ManualClock();
        private Duration backAt = Duration.ZERO;

        void ask(int timeoutMs) {
            if (clock.nowMs() < backAt.toMillis()) {
                clock.advanceMs(timeoutMs);
                throw new TimeoutException("no response");
            }
        }
    }
}
