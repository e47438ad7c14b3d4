package io.streamwright.log.kafka;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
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
    static final long MARKER_WAIT_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(StableOffsets.class);
    private static final double MIN_WAIT_MS = 2;
    private static final long RESPONSE_WAIT_MS = 500;

    private final Admin admin;
    private final Clock clock;

    // Volatile: set by any thread that waits.
    private volatile double usualWaitMs = MIN_WAIT_MS;

    StableOffsets(Admin admin, Clock clock) {
        this.admin = admin;
        this.clock = clock;
    }

    /**
     * Returns whether all partitions have become stable in time. If not, a marker is late or missing, a leader does not
     * respond, or another producer's transaction is open there.
     *
     * @param nextOffsets the offsets after the transaction's records; for other partitions, the end offset is requested
     * @param endedMs when the transaction ended, by the monotonic clock
     * @param limitMs how long after that the last request is sent
     */
    boolean awaitPassed(
            Set<TopicPartition> partitions, Map<TopicPartition, Long> nextOffsets, long endedMs, long limitMs) {
        try {
            Map<TopicPartition, Long> awaited = new HashMap<>(nextOffsets);
            awaited.putAll(latest(Sets.difference(partitions, nextOffsets.keySet()), IsolationLevel.READ_UNCOMMITTED));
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
        } catch (ExecutionException | TimeoutException unknown) {
            LOG.debug("the last stable offsets of {} are not known", partitions, unknown);
            return false;
        } catch (InterruptedException interrupt) {
            throw KafkaFailures.of(interrupt);
        }
    }

    private Map<TopicPartition, Long> latest(Set<TopicPartition> partitions, IsolationLevel isolation)
            throws ExecutionException, TimeoutException, InterruptedException {
        if (partitions.isEmpty()) {
            return Map.of();
        }
        var listed = admin.listOffsets(
                Maps.toMap(partitions, any -> OffsetSpec.latest()),
                new ListOffsetsOptions(isolation).timeoutMs(OpenPartitions.TIMEOUT_MS));
        return Maps.transformValues(
                listed.all().get(RESPONSE_WAIT_MS, TimeUnit.MILLISECONDS), ListOffsetsResultInfo::offset);
    }
}
