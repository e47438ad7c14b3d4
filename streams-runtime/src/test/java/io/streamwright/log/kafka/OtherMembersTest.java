package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.loop.ManualClock;
import java.time.Duration;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.junit.jupiter.api.Test;

/** Members that block a join are awaited for as long as the session of a stopped member can last. */
final class OtherMembersTest {
    private final InconsistentGroupProtocolException refusal =
            new InconsistentGroupProtocolException("as a broker says it");

    private final ManualClock clock = new ManualClock(Duration.ofHours(1).toMillis());

    private OtherMembers others(Duration session) {
        return new OtherMembers("shop", () -> "shop-StreamThread-1-consumer on host /10.0.0.7", session, clock);
    }

    @Test
    void runningMembers_endTheWaitWithTheirNames() {
        OtherMembers others = others(Duration.ofSeconds(6));
        others.met(refusal);
        clock.advance(Duration.ofSeconds(60));
        others.met(refusal);
        assertThat(others.isWaiting()).isTrue();
        // when they are there for longer than a session of 45 s and the time that the broker needs to notice its end
        clock.advance(Duration.ofMillis(1));
        // then
        assertThatThrownBy(() -> others.met(refusal))
                .isInstanceOf(InconsistentGroupProtocolException.class)
                .hasMessageContainingAll("group shop", "shop-StreamThread-1-consumer on host /10.0.0.7", "stop")
                .hasCause(refusal);
        assertThat(others.isWaiting()).isFalse();
    }

    @Test
    void longSessions_areWaitedForLonger() {
        OtherMembers others = others(Duration.ofMinutes(5));
        others.met(refusal);
        clock.advance(Duration.ofMinutes(5));
        others.met(refusal);
        assertThat(others.isWaiting()).isTrue();
    }

    @Test
    void membersThatComeBack_areWaitedForAgain() {
        OtherMembers others = others(Duration.ofSeconds(6));
        others.met(refusal);
        others.gone();
        assertThat(others.isWaiting()).isFalse();
        clock.advance(Duration.ofMinutes(5));
        others.met(refusal);
        assertThat(others.isWaiting()).isTrue();
    }
}
