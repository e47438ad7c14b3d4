package io.streamwright.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.runtime.group.Heartbeat.Status;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One instance watches one peer, which it has heard in partitions 0 and 1. */
final class FailureDetectorTest {
    private static final Set<Integer> BOTH = Set.of(0, 1);
    private static final Set<Integer> NONE = Set.of();

    private final FailureDetector detector = new FailureDetector("self");
    private String memberId = "peer-1";
    private Status status = Status.ABLE;
    private long timeoutMs = 2_000;
    private long nowMs = -50_000;

    @BeforeEach
    void hearThePeer() {
        assertThat(removalsIn(3_000, BOTH, BOTH)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {2_000, 90_000})
    void peerIsSilentForItsOwnTimeout_isRemovedOnce(long chosenMs) {
        timeoutMs = chosenMs;
        removalsIn(500, BOTH, BOTH);

        assertThat(removalsIn(chosenMs - 500, BOTH, NONE)).isZero();
        assertThat(removalsIn(500, BOTH, NONE)).isOne();
        assertThat(removalsIn(100_000, BOTH, NONE)).isZero();
    }

    @Test
    void timeoutOfAPeerEndsBetweenTwoHeartbeats_oneIsSentThen() {
        assertThat(detector.nextHeartbeatMs(nowMs + 1_400)).isEqualTo(nowMs + 1_900);
        assertThat(detector.nextHeartbeatMs(nowMs + 1_900)).isEqualTo(nowMs + 2_000);
        assertThat(detector.nextHeartbeatMs(nowMs + 2_000)).isEqualTo(nowMs + 2_500);
    }

    @Test
    void peerIsHeardInOnePartition_isNotRemoved() {
        assertThat(removalsIn(10_000, BOTH, Set.of(1))).isZero();
    }

    @Test
    void onePartitionIsDown_theOtherShowsTheSilence() {
        assertThat(removalsIn(2_000, Set.of(1), NONE)).isOne();
    }

    @Test
    void watcherPauses_peerIsWatchedOnlyWhenHeardAgain() {
        nowMs += 5_000;
        assertThat(removalsIn(5_000, BOTH, NONE)).isZero();

        removalsIn(500, BOTH, BOTH);
        assertThat(removalsIn(2_000, BOTH, NONE)).isOne();
    }

    @Test
    void frozenBrokerDeliversOldHeartbeatsAndThePeerReconnectsLate_isNotRemoved() {
        long frozenMs = nowMs;
        assertThat(removalsIn(5_000, NONE, NONE)).isZero();

        for (long sentMs = frozenMs; sentMs <= nowMs; sentMs += Heartbeat.INTERVAL_MS) {
            detector.received(0, own(sentMs), nowMs);
        }

        assertThat(removalsIn(8_000, BOTH, NONE)).isZero();
    }

    @Test
    void peerHasSignedOff_isNotRemoved_evenIfAnOlderHeartbeatFollows() {
        Heartbeat older = ofPeer();
        status = Status.SIGNED_OFF;
        removalsIn(500, BOTH, Set.of(0));
        detector.received(1, older, nowMs);

        assertThat(removalsIn(10_000, BOTH, NONE)).isZero();
    }

    @Test
    void peerHasWithdrawn_isRemovedAtOnce() {
        status = Status.WITHDRAWN;

        assertThat(removalsIn(500, BOTH, BOTH)).isOne();
        assertThat(removalsIn(30_000, BOTH, BOTH)).isZero();
    }

    @Test
    void removedPeerRejoinsAndFallsSilent_nextRemovalWaits() {
        removalsIn(2_000, BOTH, NONE);
        memberId = "peer-2";
        removalsIn(500, BOTH, BOTH);

        assertThat(removalsIn(FailureDetector.REMOVAL_INTERVAL_MS - 1_000, BOTH, NONE))
                .isZero();
        assertThat(removalsIn(500, BOTH, NONE)).isOne();
    }

    @Test
    void heartbeatWithAppendedFields_isRead_butOneThatIsCutIsNot() {
        byte[] bytes = ofPeer().toBytes();

        assertThat(Heartbeat.parse(ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + 9))))
                .contains(ofPeer());
        for (int length = 0; length < bytes.length; length++) {
            assertThat(Heartbeat.parse(ByteBuffer.wrap(bytes, 0, length))).isEmpty();
        }
    }

    /** Lets time pass, in which the given partitions carry the heartbeats of this instance and of the peer. */
    private int removalsIn(long durationMs, Set<Integer> withOwn, Set<Integer> withPeer) {
        int removals = 0;
        for (long endMs = nowMs + durationMs; nowMs < endMs; ) {
            nowMs += Heartbeat.INTERVAL_MS;
            withOwn.forEach(partition -> detector.received(partition, own(nowMs), nowMs));
            withPeer.forEach(partition -> detector.received(partition, ofPeer(), nowMs));
            for (Heartbeat last : detector.failed(nowMs)) {
                detector.removed(last, nowMs);
                removals++;
            }
        }
        return removals;
    }

    private static Heartbeat own(long sentMs) {
        return new Heartbeat("self", "self-1", sentMs, 2_000, Status.ABLE, Set.of());
    }

    private Heartbeat ofPeer() {
        return new Heartbeat("peer", memberId, nowMs + 7_000_000, timeoutMs, status, Set.of(1, 2));
    }
}
