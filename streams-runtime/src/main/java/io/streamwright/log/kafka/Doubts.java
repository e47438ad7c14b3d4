package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what is not yet proven about the last transactions of unsettled ids.
 *
 * <p>A partition that does not describe its producers, as without the READ ACL, shows only its last stable offset. If that stands
 * still, nothing says whose transaction holds it. A marker is skipped only while there is no leader. So <b>a complete
 * transaction is closed there if the partition has kept its leader, or once the last stable offset has passed the end offset
 * that the partition had afterwards.</b> A transaction that begins after an outage is thus not in doubt.
 *
 * <p>A committer can go on under a spare id, so for its ids an election counts as an outage, and so does the time before this
 * client knew them. Any other writer would have to wait, and only an outage that was seen counts.
 *
 * <p>Thread-safe: a race at worst measures an end offset again, which prolongs a doubt.
 */
final class Doubts {
    private final PartitionLeaders leaders;
    private final Clock clock;
    private final Map<String, Doubt> byId = new ConcurrentHashMap<>();

    Doubts(PartitionLeaders leaders, Clock clock) {
        this.leaders = leaders;
        this.clock = clock;
    }

    /** Returns the state of an id that is being checked. It is kept until the id is {@link #settled}. */
    Doubt of(String id, @Nullable TransactionTargets own) {
        return byId.computeIfAbsent(id, _ -> new Doubt(own));
    }

    void settled(String id) {
        byId.remove(id);
    }

    /** Returns whether a check has found a partition in which the id may be open. */
    boolean isAwaited(String id) {
        Doubt doubt = byId.get(id);
        return doubt != null && !doubt.awaited.isEmpty();
    }

    /** Implements {@link io.streamwright.log.client.GroupCommitSupport#inDoubt}. */
    Set<TopicPartition> partitionsOf(String id) {
        Doubt doubt = byId.get(id);
        return doubt == null ? Set.of() : doubt.partitions;
    }

    /** Returns a coordinator's answer, or the complete transaction of an earlier check if that has a later epoch. */
    TransactionDescription newest(String id, TransactionDescription answer) {
        Doubt doubt = byId.get(id);
        TransactionDescription seen = doubt == null ? null : doubt.last;
        return seen != null && seen.producerId() == answer.producerId() && seen.producerEpoch() > answer.producerEpoch()
                ? seen
                : answer;
    }

    private static boolean isSame(TransactionDescription one, @Nullable TransactionDescription other) {
        return other != null
                && other.state() == one.state()
                && other.producerEpoch() == one.producerEpoch()
                && other.transactionStartTimeMs().equals(one.transactionStartTimeMs());
    }

    /** The state of one id. */
    final class Doubt {

        private final boolean isOwn;
        private final long watchedSinceMs;
        private final Map<TopicPartition, Long> endOffsets = new ConcurrentHashMap<>();

        // Volatile: the next check may be another thread's.
        private volatile @Nullable TransactionDescription last;
        private volatile boolean hasSpare;
        private volatile Set<TopicPartition> awaited = Set.of();
        private volatile Set<TopicPartition> partitions = Set.of();

        private Doubt(@Nullable TransactionTargets own) {

            this.isOwn = own != null;
            this.watchedSinceMs = own == null ? clock.monotonicMs() : own.begunMs();
        }

        /** Notes the transaction that the coordinator has completed. Another process may have used the id since the last check. */
        void completed(TransactionDescription transaction, boolean isOfCommitter) {
            hasSpare = isOfCommitter;
            if (!isSame(transaction, last)) {
                endOffsets.clear();
                last = transaction;
            }
        }

        boolean needsEndOffset(TopicPartition partition) {
            return mayLackMarker(partition) && !endOffsets.containsKey(partition);
        }

        /** Takes end offsets that were requested after {@link #completed}. */
        void measured(Map<TopicPartition, Long> offsets) {
            offsets.forEach(endOffsets::putIfAbsent);
        }

        boolean isClosedAt(TopicPartition partition, long stableOffset) {
            Long endOffset = endOffsets.get(partition);
            return !mayLackMarker(partition) || (endOffset != null && stableOffset >= endOffset);
        }

        private boolean mayLackMarker(TopicPartition partition) {
            return leaders.hadOutageSince(partition, watchedSinceMs)
                    || (hasSpare && (!isOwn || leaders.hadElectionSince(partition, watchedSinceMs)));
        }

        /** Returns whether the id stays in doubt in a partition that refuses all requests. An error ends no doubt, and begins none. */
        boolean hasEvidenceIn(TopicPartition partition) {
            return awaited.contains(partition) || leaders.hadOutageSince(partition, watchedSinceMs);
        }

        Set<TopicPartition> awaited() {
            return awaited;
        }

        /** Notes the partitions in which the latest check could not close the transaction, and which of them are available. */
        void remainsIn(Set<TopicPartition> open, Set<TopicPartition> available) {
            awaited = Set.copyOf(open);
            partitions = Set.copyOf(available);
        }
    }
}
