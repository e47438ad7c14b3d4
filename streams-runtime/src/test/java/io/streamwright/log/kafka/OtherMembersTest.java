package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberAssignment;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members that block a join are awaited for as long as the session of a stopped member can last. */
final class OtherMembersTest {
    private final InconsistentGroupProtocolException refusal =
            new InconsistentGroupProtocolException("as a broker says it");

    private final ManualClock clock = new ManualClock(Duration.ofHours(1).toMillis());

    private Supplier<ConsumerGroupDescription> group = () -> groupOf("stream", "shop-StreamThread-1-consumer");

    private OtherMembers others(Duration session) {
        return new OtherMembers("shop", () -> group.get(), session, clock);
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

    @ParameterizedTest
    @CsvSource({
        "stream,renamed,true",
        "'',shop-StreamThread-1-consumer,true",
        "'',shop-member,false",
        "streamwright,shop-StreamThread-1-consumer,false"
    })
    void firstJoin_isDelayedOnlyByKafkaStreams(String protocol, String clientId, boolean isDelayed) {
        group = () -> groupOf(protocol, clientId);
        OtherMembers others = others(Duration.ofSeconds(6));

        assertThat(others.shouldDelayJoin()).isEqualTo(isDelayed);
        assertThat(others.isWaiting()).isEqualTo(isDelayed);
    }

    @Test
    void kafkaStreamsOutlastsTheDelay_firstRejectedJoinFails() {
        OtherMembers others = others(Duration.ofSeconds(6));
        assertThat(others.shouldDelayJoin()).isTrue();

        clock.advance(Duration.ofSeconds(61));

        assertThat(others.shouldDelayJoin()).isFalse();
        assertThatThrownBy(() -> others.met(refusal)).hasCause(refusal);
    }

    @Test
    void groupCannotBeDescribed_joinIsTried() {
        group = () -> {
            throw new UnsupportedOperationException();
        };

        assertThat(others(Duration.ofSeconds(6)).shouldDelayJoin()).isFalse();
    }

    @SuppressWarnings({"deprecation", "removal"}) // the constructors that all supported clients have
    private static ConsumerGroupDescription groupOf(String protocol, String clientId) {
        var member = new MemberDescription("id", clientId, "/10.0.0.7", new MemberAssignment(Set.of()));
        return new ConsumerGroupDescription(
                "shop",
                false,
                List.of(member),
                protocol,
                org.apache.kafka.common.ConsumerGroupState.UNKNOWN,
                Node.noNode());
    }
}
