package io.streamwright.log.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.loop.Clock;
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
        new ConnectionCheck(ADDRESS, Map.of(), brokers::ask, brokers).ensure();
        assertThat(brokers.now).isGreaterThanOrEqualTo(brokers.backAt);
    }

    @Test
    void brokersThatStayAway_areNamedWhenTheTimeoutIsOver() {
        brokers.backAt = Duration.ofSeconds(55);
        ConnectionCheck contact =
                new ConnectionCheck(ADDRESS, Map.of("default.api.timeout.ms", "10000"), brokers::ask, brokers);
        assertThatThrownBy(contact::ensure)
                .isInstanceOf(TimeoutException.class)
                .hasMessageContainingAll("no broker responds", ADDRESS, "bootstrap.servers");
        assertThat(brokers.now).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(15));
    }

    /** Their clock moves while somebody waits for them. */
    private static final class AwayBrokers implements Clock {
        private Duration now = Duration.ZERO;
        private Duration backAt = Duration.ZERO;

        void ask(int timeoutMs) {
            if (now.compareTo(backAt) < 0) {
                now = now.plusMillis(timeoutMs);
                throw new TimeoutException("no response");
            }
        }

        @Override
        public long nowMs() {
            return now.toMillis();
        }

        @Override
        public long nanoTime() {
            return now.toNanos();
        }
    }
}
