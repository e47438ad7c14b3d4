package io.streamwright.log.kafka;

import io.streamwright.log.client.GroupParticipant;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the rebalances of one consumer group member: runs its {@code GroupParticipant} callbacks, and holds the group
 * metadata and pending rebalance requests.
 *
 * <p>Rebalances run on the thread that polls the group's consumer; other threads use only volatile or atomic fields.
 */
final class MemberRebalances implements GroupAssignor.Rebalances {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRebalances.class);

    /** Half of the shortest session that brokers allow by default. A transaction that stalls ends its delay sooner. */
    private static final Duration JOIN_DELAY_LIMIT = Duration.ofSeconds(3);

    private final JoinDelays delays = new JoinDelays(JOIN_DELAY_LIMIT);
    private final String protocol;
    private final GroupParticipant participant;
    private final CompletableFuture<ConsumerGroupMetadata> joined = new CompletableFuture<>();
    private final AtomicInteger wanted = new AtomicInteger();
    /**
     * How many rebalance requests had been made when this member last joined a rebalance. Only later requests need
     * another one.
     */
    private volatile int covered;

    private volatile @Nullable ConsumerGroupMetadata place;
    /** Completes when the current or next rebalance ends. */
    private volatile CompletableFuture<ConsumerGroupMetadata> next = new CompletableFuture<>();

    private volatile int memberSince;
    private volatile boolean staysOut;

    /** The latest generation that the coordinator is known to have ended. */
    private volatile int endedGeneration = Integer.MIN_VALUE;

    /** How often this member has sent its metadata since its last assignment. */
    private int joinAttempts;

    private @Nullable RuntimeException refusal;
    private Runnable atAssignment = () -> {};

    MemberRebalances(String protocol, GroupParticipant participant) {
        this.protocol = protocol;
        this.participant = participant;
    }

    /** Sets what runs first when an assignment arrives. Call it before the consumer is polled. */
    void atEachAssignment(Runnable action) {
        atAssignment = action;
    }

    @Override
    public String protocol() {
        return protocol;
    }

    /** Returns a future for the outcome of the first rebalance. */
    CompletableFuture<ConsumerGroupMetadata> joined() {
        return joined;
    }

    /**
     * Returns the group metadata from the last rebalance.
     *
     * @throws IllegalStateException if none has completed yet
     */
    ConsumerGroupMetadata place() {
        ConsumerGroupMetadata last = place;
        if (last == null) {
            throw new IllegalStateException("the group's first rebalance has not completed yet");
        }
        return last;
    }

    /**
     * Returns whether the group has rebalanced since it issued the metadata {@code former}, and kept this member. If
     * so, commits with the old metadata are rejected, but the membership is intact.
     *
     * @param limit how long to wait for the rebalance, since the broker knows of a new generation before the members do
     */
    boolean hasGoneOnFrom(ConsumerGroupMetadata former, Duration limit) {
        CompletableFuture<ConsumerGroupMetadata> coming = next; // read first, so that no rebalance is missed
        ConsumerGroupMetadata now = place();
        if (now.equals(former)) {
            try {
                now = coming.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException none) {
                return false;
            } catch (InterruptedException interrupt) {
                throw new InterruptException(interrupt); // restores the interrupt status
            }
        }
        return now.memberId().equals(former.memberId());
    }

    /** Requests a rebalance that starts after this call. */
    void want() {
        wanted.incrementAndGet();
    }

    /** Requests a rebalance, unless this member has already joined one since the given generation. */
    void wantAfter(int generation) {
        endedGeneration = generation;
    }

    /** See {@link io.streamwright.log.client.Peers#withdraw}. */
    void stayOut(boolean out) {
        staysOut = out;
    }

    boolean staysOut() {
        return staysOut;
    }

    /** See {@link GroupParticipant#isUnableToWork}. */
    boolean isUnableToWork() {
        return participant.isUnableToWork();
    }

    /** Gives up this member's work. */
    void withdraw() {
        participant.lost();
    }

    /** Returns whether a requested rebalance has yet to start. */
    boolean isRebalanceWanted() {
        ConsumerGroupMetadata last = place;
        boolean isAwaited = last != null && last.generationId() == endedGeneration && joinAttempts == 0;
        if (wanted.get() <= covered && (isAwaited || participant.wantsRound())) {
            want();
        }
        return wanted.get() > covered;
    }

    /** See {@link io.streamwright.log.client.GroupMembership#delayRebalance}. */
    Optional<Runnable> delay() {
        return delays.delay();
    }

    @Override
    public byte[] introduce() {
        delays.join();
        int now = wanted.get();
        byte[] introduction = participant.introduce();
        covered = now;
        joinAttempts++;
        return introduction;
    }

    @Override
    public Map<String, byte[]> lead(Map<String, byte[]> members) {
        return participant.lead(members);
    }

    @Override
    public Map<String, Set<TopicPartition>> owners(Map<String, byte[]> members, Map<String, byte[]> assignments) {
        return participant.owners(members, assignments);
    }

    @Override
    public void assigned(ConsumerGroupMetadata newPlace, byte[] part) {
        atAssignment.run();
        ConsumerGroupMetadata last = place;
        if (last != null && hasMissedRebalance(last, newPlace)) {
            participant.lost();
            memberSince = newPlace.generationId();
        }
        joinAttempts = 0;
        place = newPlace;
        delays.rebalanceEnded();
        CompletableFuture<ConsumerGroupMetadata> ended = next;
        next = new CompletableFuture<>();
        ended.complete(newPlace);
        LOG.info("member {} is in generation={}", newPlace.memberId(), newPlace.generationId());
        try {
            participant.assigned(newPlace.generationId(), part);
            joined.complete(newPlace);
        } catch (RuntimeException failure) {
            refusal = failure; // deferred, because the consumer would wrap it
        }
    }

    /**
     * Returns whether the group has rebalanced without this member. Either it was expelled and has rejoined under a new
     * id, or it is static and was absent, so that the leader saw its outdated metadata.
     */
    private boolean hasMissedRebalance(ConsumerGroupMetadata last, ConsumerGroupMetadata current) {
        return !last.memberId().equals(current.memberId())
                || current.generationId() - last.generationId() > Math.max(1, joinAttempts);
    }

    /** See {@link io.streamwright.log.client.GroupMembership#memberSince}. */
    int memberSince() {
        return memberSince;
    }

    /**
     * Rethrows the exception, if any, that the callback for a new assignment threw. It is held back until after the
     * poll, because the consumer would wrap it.
     */
    void throwRefusal() {
        if (refusal != null) {
            throw refusal;
        }
    }

    /**
     * Reports an authorization failure and returns whether to retry. The member then rejoins: the failure may have ended the consumer's heartbeat thread,
     * which only a join starts again.
     */
    boolean refused(RuntimeException cause) {
        want();
        return !joined.completeExceptionally(cause) && participant.refused(cause);
    }

    /** Reports that the membership has failed permanently. */
    void fail(RuntimeException cause) {
        next.completeExceptionally(cause);
        if (!joined.completeExceptionally(cause)) {
            participant.failed(cause);
        }
    }
}
