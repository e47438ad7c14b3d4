package io.streamwright.runtime.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.client.SoleMembership;
import io.streamwright.loop.ManualClock;
import io.streamwright.loop.Owner;
import io.streamwright.processor.TaskId;
import io.streamwright.store.query.KeyRead;
import io.streamwright.store.view.TaskView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReadLeaseTest {
    private final ManualClock clock = new ManualClock();
    private final Member owner = new Member();

    @BeforeEach
    void serve() {
        clock.advanceMs(ReadLease.NEW_OWNER_WAIT_MS);
        assertThat(owner.refusal(0)).isEmpty();
    }

    @Test
    void ownerIsExpelledAndReplacedAtOnce_bothNeverServeTogether() {
        owner.expel();
        Member successor = new Member();
        List<String> serving = new ArrayList<>();
        for (int ms = 0; ms < 2 * ReadLease.LEASE_MS; ms++, clock.advanceMs(1)) {
            serving.add((owner.refusal(0).isEmpty() ? "former" : "")
                    + (successor.refusal(0).isEmpty() ? "new" : ""));
        }
        assertThat(serving.stream().distinct()).containsExactly("former", "", "new");
    }

    @Test
    void ownerFreezesWhileItsConfirmationArrives_doesNotServeOnWaking() {
        clock.advanceMs(ReadLease.LEASE_MS);
        owner.coordinator = () -> clock.advanceMs(5_000);
        assertThat(owner.refusal(0)).get().asString().contains("may have moved");
    }

    @Test
    void machineIsSuspended_leaseEnds() {
        owner.expel();
        clock.suspendMs(5_000);
        assertThat(owner.refusal(0)).get().asString().contains("expelled");
    }

    @Test
    void ownerRejoinsARecreatedGroupInTheSameGeneration_formerTaskDoesNotServe() {
        clock.advanceMs(5_000);
        owner.id = "rejoined";
        assertThat(owner.refusal(0)).isPresent();
        assertThat(owner.refusal(60_000)).isPresent();
    }

    @Test
    void ownerRejoinsDuringAConfirmation_formerTaskDoesNotServe() {
        clock.advanceMs(5_000);
        owner.coordinator = () -> owner.id = "rejoined";
        assertThat(owner.refusal(0)).isPresent();
    }

    @Test
    void noConfirmationForAWhile_servesOnlyWithinTheBoundOnStaleness() {
        owner.expel();
        clock.advanceMs(5_000);
        assertThat(owner.refusal(6_000)).isEmpty();
        assertThat(owner.refusal(4_000)).isPresent();
    }

    @Test
    void queriesForASecond_areAllServedWithThreeConfirmations() {
        var requests = new AtomicInteger();
        owner.coordinator = requests::incrementAndGet;
        for (int ms = 0; ms < 1_000; ms++) {
            clock.advanceMs(1);
            assertThat(owner.refusal(0)).isEmpty();
        }
        assertThat(requests).hasValue(3);
    }

    private final class Member implements SoleMembership {
        private final TaskView task = new TaskView(new TaskId(0, 0), new Owner("stores"));
        private final ReadLease lease = new ReadLease(this, Runnable::run, clock);
        private String id = "first";
        private Runnable coordinator = () -> {};

        Member() {
            lease.opened(task);
        }

        void expel() {
            coordinator = () -> {
                throw new KafkaException("expelled");
            };
        }

        Optional<String> refusal(long maxStalenessMs) {
            return lease.refusal(
                    task,
                    new KeyRequest(
                            "store", 0, 1, maxStalenessMs, new KeyRead(KeyRead.Kind.VALUE, new byte[0], 0, 0), false));
        }

        @Override
        public void confirm(int usedGeneration) {
            coordinator.run();
        }

        @Override
        public String groupId() {
            return "app";
        }

        @Override
        public String memberId() {
            return id;
        }

        @Override
        public int generation() {
            return 1;
        }

        @Override
        public void close() {}
    }
}
