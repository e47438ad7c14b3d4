package io.streamwright.log.kafka;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.streamwright.log.client.CommitResult;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until last stable offsets have passed the records of an ended transaction. That takes no more than the WRITE ACL.
 *
 * <p>The leaders are first asked when markers have usually been written, so that one request to each is enough. That
 * time grows by half with each request that comes too early, and shrinks by a tenth with each success.
 *
 * <p>Thread-safe: a race at worst loses one adjustment of that time.
 */
final class StableOffsets {
    /** Markers follow a commit within this time, unless a broker is overloaded or unavailable. */
    private static final long MARKER_WAIT_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(StableOffsets.class);
    private static final double MIN_WAIT_MS = 2;

    private final PartitionLeaders leaders;
    private final OpenPartitions lookups;
    private final Clock clock;

    // Volatile: set by any thread that waits.
    private volatile double usualWaitMs = MIN_WAIT_MS;

    StableOffsets(PartitionLeaders leaders, OpenPartitions lookups, Clock clock) {
        this.leaders = leaders;
        this.lookups = lookups;
        this.clock = clock;
    }

    /** Returns the proof for a transaction that has just committed. It is requested when it is first needed, and only once. */
    Supplier<Boolean> proofOf(CommitResult result, Optional<String> group) {
        if (result.nextOffsets().containsValue(0L)) {
            return () ->
                    false; // a partition has acknowledged without an offset, and any last stable offset has passed 0
        }
        long endedMs = clock.monotonicMs();
        return Suppliers.memoize(() -> {
            try {
                Set<TopicPartition> ofOffsets =
                        group.flatMap(lookups::offsetsPartition).map(Set::of).orElse(Set.of());
                return awaitPassed(ofOffsets, result.nextOffsets(), endedMs, MARKER_WAIT_MS);
            } catch (ApiException unknown) {
                LOG.debug("the partition of the group's offsets is not known", unknown);
                return false;
            }
        });
    }

    /**
     * Returns whether all partitions have become stable in time. If not, a marker is late or missing, a leader does not
     * respond, or another producer's transaction is open there.
     *
     * @param partitions those whose end offsets must be passed
     * @param nextOffsets the offsets that must be passed in further partitions
     * @param endedMs when the transaction ended, by the monotonic clock
     * @param limitMs how long after that the last request is sent
     */
    boolean awaitPassed(
            Set<TopicPartition> partitions, Map<TopicPartition, Long> nextOffsets, long endedMs, long limitMs) {
        try {
            Map<TopicPartition, Long> awaited = new HashMap<>(nextOffsets);
            awaited.putAll(latest(partitions, IsolationLevel.READ_UNCOMMITTED));
            for (double waitMs = usualWaitMs; ; waitMs = Math.min(1.5 * waitMs, (double) limitMs)) {
                Pause.forMs(Math.max(0, endedMs + Math.round(waitMs) - clock.monotonicMs()));
                boolean isLast = waitMs >= limitMs || clock.monotonicMs() - endedMs >= limitMs;
                Map<TopicPartition, Long> stable = latest(awaited.keySet(), IsolationLevel.READ_COMMITTED);
                awaited.entrySet().removeIf(next -> stable.getOrDefault(next.getKey(), -1L) >= next.getValue());
                if (awaited.isEmpty() || isLast) {
                    usualWaitMs = Math.max(MIN_WAIT_MS, 0.9 * Math.min(waitMs, (double) MARKER_WAIT_MS));
                    return awaited.isEmpty();
                }
            }
        } catch (ApiException unknown) {
            LOG.debug(
                    "the last stable offsets of {} are not known",
                    Sets.union(partitions, nextOffsets.keySet()),
                    unknown);
            return false;
        }
    }

    private Map<TopicPartition, Long> latest(Set<TopicPartition> partitions, IsolationLevel isolation) {
        Map<TopicPartition, Long> offsets =
                leaders.latestOffsets(partitions, isolation).results();
        if (offsets.size() < partitions.size()) {
            throw new TimeoutException("no offsets of " + Sets.difference(partitions, offsets.keySet()));
        }
        return offsets;
    }
}
