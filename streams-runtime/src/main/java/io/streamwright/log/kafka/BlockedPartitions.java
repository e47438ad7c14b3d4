package io.streamwright.log.kafka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the written partitions whose readers wait for an old transaction. No commit depends on it.
 *
 * <p>A partition is watched when this client first sees it, and whenever an id cannot be settled there. <b>It stays so
 * until its last stable offset has passed the records that it had then.</b> Nothing is requested for other partitions.
 *
 * <p>Without READ, it warns of a transaction that was open at the application's start or during an outage, once that
 * has lasted 10 s longer than {@code transaction.timeout.ms}.
 *
 * <p>Thread-safe: a race at worst repeats a request.
 */
final class BlockedPartitions {
    private static final Logger LOG = LoggerFactory.getLogger(BlockedPartitions.class);

    /** How often brokers look for transactions that have timed out, by default. */
    private static final long ABORT_INTERVAL_MS = 10_000;

    /** Markers normally follow a commit well within this time. */
    private static final long MARKER_WAIT_MS = 1_000;

    private final PartitionLeaders leaders;
    private final OpenPartitions partitions;
    private final MarkerRepair repair;
    private final Predicate<String> isUnsettled;
    private final Clock clock;
    private final Set<String> writtenTopics = ConcurrentHashMap.newKeySet();
    private final Set<String> seenTopics = ConcurrentHashMap.newKeySet();
    private final Set<TopicPartition> unmeasured = ConcurrentHashMap.newKeySet();
    private final Map<TopicPartition, End> watched = new ConcurrentHashMap<>();
    private final AtomicLong transactionTimeoutMs = new AtomicLong();
    private final Cache<TopicPartition, Boolean> warned =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(5)).build();

    BlockedPartitions(
            PartitionLeaders leaders,
            OpenPartitions partitions,
            MarkerRepair repair,
            Predicate<String> isUnsettled,
            Clock clock) {
        this.leaders = leaders;
        this.partitions = partitions;
        this.repair = repair;
        this.isUnsettled = isUnsettled;
        this.clock = clock;
    }

    void writtenBy(WriterOptions writer) {
        transactionTimeoutMs.accumulateAndGet(TimeUnit.MILLISECONDS.convert(writer.transactionTimeout()), Math::max);
        writtenTopics.addAll(writer.load().topics());
        writtenTopics.addAll(writer.load().changelogs());
    }

    void unsettled(TopicPartition partition) {
        if (!watched.containsKey(partition)) {
            unmeasured.add(partition);
        }
    }

    /** Implements {@link io.streamwright.log.client.LogAdmin#skippedMarkers}. What may be another producer's doing is only logged. */
    Map<TopicPartition, String> report() {
        measure();
        Map<TopicPartition, String> report = new HashMap<>();
        var stable = leaders.latestOffsets(Set.copyOf(watched.keySet()), IsolationLevel.READ_COMMITTED);
        watched.keySet().removeAll(stable.refused());
        stable.results().forEach((partition, stableOffset) -> {
            End end = watched.computeIfPresent(partition, (_, old) -> stableOffset >= old.offset() ? null : old);
            if (end != null && clock.monotonicMs() - end.measuredMs() >= MARKER_WAIT_MS) {
                explain(partition, stableOffset, clock.monotonicMs() - end.measuredMs())
                        .ifPresent(finding -> report.put(partition, finding));
            }
        });
        return report;
    }

    private void measure() {
        Set<String> unseen = Sets.difference(writtenTopics, seenTopics).immutableCopy();
        unmeasured.addAll(leaders.existing(unseen));
        seenTopics.addAll(unseen);
        var ends = leaders.latestOffsets(Set.copyOf(unmeasured), IsolationLevel.READ_UNCOMMITTED);
        ends.results()
                .forEach((partition, offset) -> watched.putIfAbsent(partition, new End(offset, clock.monotonicMs())));
        unmeasured.removeAll(Sets.union(ends.results().keySet(), ends.refused()));
    }

    private Optional<String> explain(TopicPartition partition, long stableOffset, long ageMs) {
        Optional<List<MarkerRepair.Open>> open =
                partitions.describable(Set.of(partition)).isEmpty()
                        ? Optional.empty()
                        : KafkaFailures.unlessRefused(() -> repair.find(partition));
        boolean hasTimedOut = ageMs - ABORT_INTERVAL_MS >= transactionTimeoutMs.get();
        for (MarkerRepair.Open transaction : open.orElse(List.of())) {
            if (transaction.hangs()
                    || (hasTimedOut
                            && transaction.state() == MarkerRepair.State.UNCONFIRMED
                            && transaction.firstOffset() == stableOffset)) {
                String finding = "Readers of " + partition + " are blocked: " + transaction.explain();
                if (isUnsettled.test(transaction.owner())) {
                    return Optional.of(finding);
                }
                warn(partition, finding);
            }
        }
        if (open.isEmpty() && hasTimedOut) {
            warn(
                    partition,
                    "Readers of " + partition + " have waited " + ageMs / 1_000 + " s for the transaction at offset "
                            + stableOffset
                            + ". This application cannot see whose it is, and goes on writing. If no other producer has such long"
                            + " transactions there, see docs/operate/kafka.md#skipped-markers");
        }
        return Optional.empty();
    }

    private void warn(TopicPartition partition, String message) {
        if (warned.asMap().putIfAbsent(partition, true) == null) {
            LOG.warn(message);
        }
    }

    /** The end offset that a partition had at a monotonic time. */
    private record End(long offset, long measuredMs) {}
}
