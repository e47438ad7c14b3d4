package io.streamwright.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.runtime.group.Heartbeat.Status;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An instance and its peer on a cluster of the brokers 1, 2 and 3. */
final class ReachabilityTest {
    private final Reachability reachability = new Reachability(0);
    private long nowMs;

    @ParameterizedTest
    @CsvSource({
        "true,  12,  ABLE,      123, WITHDRAWN",
        "true,  '',  ABLE,      123, WITHDRAWN",
        "false, 12,  ABLE,      123, ABLE",
        "true,  123, ABLE,      123, ABLE",
        "true,  12,  ABLE,      12,  STALLED",
        "true,  1,   ABLE,      23,  STALLED",
        "true,  1,   STALLED,   12,  STALLED",
        "true,  12,  WITHDRAWN, 123, STALLED"
    })
    void instanceWithdraws_onlyIfItsTasksWaitAndAnAblePeerReachesMore(
            boolean waits, String own, Status peer, String ofPeer, Status expected) {
        run(Reachability.CONFIRMATION_MS, waits, own, peer, ofPeer);

        assertThat(reachability.status()).isEqualTo(expected);
    }

    @Test
    void processPausesWhileStalled_pauseDoesNotCount() {
        run(500, true, "12", Status.ABLE, "123");
        nowMs += 8_000;
        run(500, true, "12", Status.ABLE, "123");

        assertThat(reachability.status()).isEqualTo(Status.STALLED);
    }

    @Test
    void brokerRespondsOnce_instanceStaysOut() {
        run(5_000, true, "12", Status.ABLE, "123");
        run(500, false, "123", Status.ABLE, "123");
        run(10_000, false, "12", Status.ABLE, "123");

        assertThat(reachability.status()).isEqualTo(Status.WITHDRAWN);
    }

    @Test
    void noInstanceWaits_brokersAreNotProbed() {
        run(500, false, "", Status.ABLE, "");

        assertThat(reachability.needsProbes()).isFalse();
    }

    private void run(long durationMs, boolean waits, String own, Status peer, String ofPeer) {
        reachability.listed(brokers("123"));
        for (long endMs = nowMs + durationMs; nowMs < endMs; ) {
            nowMs += 100;
            brokers(own).forEach(broker -> reachability.responded(broker, nowMs));
            reachability.update(
                    waits, List.of(new Heartbeat("peer", "peer-1", nowMs, 2_000, peer, brokers(ofPeer))), nowMs);
        }
    }

    private static Set<Integer> brokers(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').collect(Collectors.toSet());
    }
}
