package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.log.PartialParticipant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.junit.jupiter.api.Test;

/** A member's states during rebalances. */
final class MemberRebalancesTest {
    private final List<String> told = new ArrayList<>();
    private final MemberRebalances rebalances = new MemberRebalances("test", new Noting());

    @Test
    void rebalanceWantedBeforeTheSubscription_isTheNextOne() {
        rebalances.want();
        assertThat(rebalances.isRebalanceWanted()).isTrue();
        rebalances.introduce();
        assertThat(rebalances.isRebalanceWanted()).isFalse();
    }

    @Test
    void rebalanceWantedAfterTheSubscription_isStillWantedWhenThatRebalanceEnds() {
        rebalances.introduce();
        rebalances.want();
        rebalances.assigned(place("m", 1), new byte[0]);
        assertThat(rebalances.isRebalanceWanted()).isTrue();
    }

    @Test
    void betweenJoinAndAssignment_noRebalanceCanBeDelayed() {
        rebalances.introduce();
        assertThat(rebalances.delay()).isEmpty();

        rebalances.assigned(place("m", 1), new byte[0]);
        assertThat(rebalances.delay()).isPresent();
    }

    @Test
    void generationIsKnownToHaveEnded_memberJoinsOnlyOneRebalance() {
        rebalances.assigned(place("m", 1), new byte[0]);
        rebalances.wantAfter(1);
        assertThat(rebalances.isRebalanceWanted()).isTrue();

        rebalances.introduce();
        rebalances.wantAfter(1);
        assertThat(rebalances.isRebalanceWanted()).isFalse();
        rebalances.assigned(place("m", 2), new byte[0]);
        assertThat(rebalances.isRebalanceWanted()).isFalse();
    }

    @Test
    void memberUnderAnotherId_wasLost() {
        rebalances.assigned(place("m", 1), new byte[0]);
        rebalances.assigned(place("m", 2), new byte[0]);
        rebalances.assigned(place("n", 5), new byte[0]);
        assertThat(told).containsExactly("assigned 1", "assigned 2", "lost", "assigned 5");
        assertThat(rebalances.place()).isEqualTo(place("n", 5));
    }

    @Test
    void staticMemberAbsentFromARebalance_wasLost_butNotOneThatJoinedTwice() {
        rebalances.assigned(place("m", 1), new byte[0]);
        int since = rebalances.memberSince();

        rebalances.introduce();
        rebalances.introduce();
        rebalances.assigned(place("m", 3), new byte[0]);
        assertThat(rebalances.memberSince()).isEqualTo(since);

        rebalances.introduce();
        rebalances.assigned(place("m", 5), new byte[0]);
        assertThat(rebalances.memberSince()).isNotEqualTo(since);
        assertThat(told).containsExactly("assigned 1", "assigned 3", "lost", "assigned 5");
    }

    @Test
    void groupThatHasGoneOnWithAMember_isNoLossOfItsPlace() {
        ConsumerGroupMetadata former = place("m", 1);
        rebalances.assigned(former, new byte[0]);
        assertThat(rebalances.hasGoneOnFrom(former, Duration.ZERO)).isFalse();

        rebalances.assigned(place("m", 2), new byte[0]);
        assertThat(rebalances.hasGoneOnFrom(former, Duration.ZERO)).isTrue();

        rebalances.assigned(place("n", 3), new byte[0]);
        assertThat(rebalances.hasGoneOnFrom(former, Duration.ZERO)).isFalse();
    }

    @Test
    void rebalanceInProgress_isWaitedFor() {
        ConsumerGroupMetadata former = place("m", 1);
        rebalances.assigned(former, new byte[0]);

        CompletableFuture<Boolean> asked =
                CompletableFuture.supplyAsync(() -> rebalances.hasGoneOnFrom(former, Duration.ofMinutes(1)));
        rebalances.assigned(place("m", 2), new byte[0]);

        assertThat(asked.join()).isTrue();
    }

    @Test
    void failureBeforeTheFirstRebalance_failsTheJoin_andLaterOnesAreToldTheParticipant() {
        MemberRebalances never = new MemberRebalances("test", new Noting());
        never.fail(new IllegalStateException("a"));
        assertThat(never.joined()).isCompletedExceptionally();
        assertThat(told).isEmpty();
        rebalances.assigned(place("m", 1), new byte[0]);
        rebalances.fail(new IllegalStateException("b"));
        assertThat(told).containsExactly("assigned 1", "failed b");
    }

    @Test
    void ofTwoMembers_theLastActiveOneStays_andTheOtherIsRefused() {
        ActiveMemberElection working = new ActiveMemberElection("group");
        ActiveMemberElection newcomer = new ActiveMemberElection("group");
        Map<String, byte[]> first = working.lead(Map.of("z", working.introduce()));
        working.assigned(7, first.get("z"));

        Map<String, byte[]> parts = newcomer.lead(Map.of("a", newcomer.introduce(), "z", working.introduce()));

        assertThatCode(() -> working.assigned(8, parts.get("z"))).doesNotThrowAnyException();
        assertThatThrownBy(() -> newcomer.assigned(8, parts.get("a")))
                .isInstanceOf(GroupMaxSizeReachedException.class)
                .hasMessageContaining("group");
    }

    @Test
    void ofTwoNewcomers_oneIsRefused() {
        ActiveMemberElection one = new ActiveMemberElection("group");
        Map<String, byte[]> parts = one.lead(Map.of("a", one.introduce(), "b", one.introduce()));
        assertThatCode(() -> new ActiveMemberElection("group").assigned(1, parts.get("a")))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> new ActiveMemberElection("group").assigned(1, parts.get("b")))
                .isInstanceOf(GroupMaxSizeReachedException.class);
    }

    @SuppressWarnings("removal") // only the consumer makes one otherwise
    private static ConsumerGroupMetadata place(String member, int generation) {
        return new ConsumerGroupMetadata("group", generation, member, Optional.empty());
    }

    @Test
    void requestIsDeniedAndRetried_memberRejoinsToRestartItsHeartbeats() {
        rebalances.assigned(place("m", 1), new byte[0]);

        assertThat(rebalances.refused(new IllegalStateException("denied"))).isTrue();

        assertThat(rebalances.isRebalanceWanted()).isTrue();
    }

    private final class Noting implements PartialParticipant {
        @Override
        public byte[] introduce() {
            return new byte[0];
        }

        @Override
        public Map<String, byte[]> lead(Map<String, byte[]> members) {
            return members;
        }

        @Override
        public void assigned(int generation, byte[] part) {
            told.add("assigned " + generation);
        }

        @Override
        public void lost() {
            told.add("lost");
        }

        @Override
        public boolean refused(RuntimeException cause) {
            told.add("refused " + cause.getMessage());
            return true;
        }

        @Override
        public void failed(RuntimeException cause) {
            told.add("failed " + cause.getMessage());
        }
    }
}
