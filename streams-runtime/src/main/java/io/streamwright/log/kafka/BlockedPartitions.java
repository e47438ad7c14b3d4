package io.streamwright.log.kafka;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Watches the written partitions in which a marker may have been skipped. That takes no more than the WRITE ACL.
 *
 * <p>A partition is in doubt when this client first sees it, and whenever an id cannot be settled there. <b>It stays so
 * until its last stable offset has passed the records that it had then.</b> Nothing is requested for other partitions.
 *
 * <p>Thread-safe: a race at worst repeats a request.
 */
final class BlockedPartitions {
    /** How often brokers look for transactions that have timed out, by default. */
    private static final long ABORT_INTERVAL_MS = 10_000;

    /** Markers normally follow a commit well within this time. */
    private static final long MARKER_WAIT_MS = 1_000;

    private static final long POLL_MS = 20;

    private final OpenPartitions partitions;
    private final MarkerRepair repair;
    private final Clock clock;
    private final Set<String> writtenTopics = ConcurrentHashMap.newKeySet();
    private final Set<String> seenTopics = ConcurrentHashMap.newKeySet();
    private final Map<TopicPartition, Doubt> doubts = new ConcurrentHashMap<>();
    private final AtomicLong transactionTimeoutMs = new AtomicLong();

    BlockedPartitions(OpenPartitions partitions, MarkerRepair repair, Clock clock) {
        this.partitions = partitions;
        this.repair = repair;
        this.clock = clock;
    }

    void writtenBy(WriterOptions writer) {
        transactionTimeoutMs.accumulateAndGet(TimeUnit.MILLISECONDS.convert(writer.transactionTimeout()), Math::max);
        writtenTopics.addAll(writer.load().topics());
        writtenTopics.addAll(writer.load().changelogs());
    }

    void unsettled(TopicPartition partition) {
        doubts.putIfAbsent(partition, new Doubt(false, OptionalLong.empty(), 0));
    }

    /** Returns whether a transaction from before this client's time is open where its producer may not be looked up. */
    boolean hidesEarlierTransaction(Set<TopicPartition> candidates) {
        Set<TopicPartition> unreadable = Set.copyOf(Sets.filter(candidates, partitions::isUnreadable));
        if (unreadable.isEmpty()) {
            return false;
        }
        seeNewTopics();
        Map<TopicPartition, Doubt> earlier =
                Maps.filterValues(Maps.filterKeys(doubts, unreadable::contains), Doubt::isFromStart);
        while (!update(earlier.keySet()).isEmpty()
                && earlier.values().stream()
                        .anyMatch(doubt -> ageMs(doubt) < MARKER_WAIT_MS
                                && doubt.endOffset().isPresent())) {
            Pause.forMs(POLL_MS);
        }
        return !earlier.isEmpty();
    }

    /** Implements {@link io.streamwright.log.LogTopics#skippedMarkers}. */
    Map<TopicPartition, String> report() {
        seeNewTopics();
        Map<TopicPartition, String> report = new HashMap<>();
        update(doubts.keySet())
                .forEach((partition, stableOffset) -> Optional.ofNullable(doubts.get(partition))
                        .flatMap(doubt -> cause(partition, stableOffset, ageMs(doubt)))
                        .ifPresent(cause -> report.put(
                                partition,
                                "Readers of " + partition + " are blocked: " + cause + ". To repair that, "
                                        + MarkerRepair.advice(partition))));
        return report;
    }

    private Optional<String> cause(TopicPartition partition, long stableOffset, long ageMs) {
        if (ageMs < MARKER_WAIT_MS) {
            return Optional.empty();
        }
        Optional<MarkerRepair.Open> known = partitions.isUnreadable(partition)
                ? Optional.empty()
                : KafkaFailures.unlessRefused(() -> repair.find(partition))
                        .flatMap(all -> all.stream().findFirst())
                        .filter(oldest -> oldest.state() != MarkerRepair.State.UNLISTED);
        if (known.isPresent()) {
            return known.filter(MarkerRepair.Open::hangs)
                    .map(open -> open.describe(partition) + ", but a broker skipped its marker");
        }
        return ageMs - ABORT_INTERVAL_MS < transactionTimeoutMs.get()
                ? Optional.empty()
                : Optional.of("the transaction at offset " + stableOffset
                        + " has outlasted transaction.timeout.ms, so a broker may have skipped its marker");
    }

    private long ageMs(Doubt doubt) {
        return clock.monotonicMs() - doubt.sinceMs();
    }

    private void seeNewTopics() {
        Set<String> unseen = Sets.difference(writtenTopics, seenTopics).immutableCopy();
        if (!unseen.isEmpty()) {
            partitions
                    .existing(unseen)
                    .forEach(partition -> doubts.merge(
                            partition,
                            new Doubt(true, OptionalLong.empty(), 0),
                            (old, first) -> old.isFromStart() ? old : first));
            seenTopics.addAll(unseen);
        }
    }

    /** Ends the doubts that are over, and returns the last stable offsets of the other partitions, if they are available. */
    private Map<TopicPartition, Long> update(Set<TopicPartition> wanted) {
        Set<TopicPartition> unmeasured = Set.copyOf(Maps.filterValues(
                        Maps.filterKeys(doubts, wanted::contains),
                        doubt -> doubt.endOffset().isEmpty())
                .keySet());
        partitions
                .availableOffsets(unmeasured, IsolationLevel.READ_UNCOMMITTED)
                .forEach((partition, end) -> doubts.computeIfPresent(
                        partition,
                        (any, doubt) -> new Doubt(doubt.isFromStart(), OptionalLong.of(end), clock.monotonicMs())));
        Map<TopicPartition, Long> blocked = new HashMap<>();
        partitions
                .availableOffsets(Set.copyOf(wanted), IsolationLevel.READ_COMMITTED)
                .forEach((partition, stable) -> {
                    Doubt doubt = doubts.get(partition);
                    if (doubt != null && doubt.endOffset().isPresent()) {
                        if (stable >= doubt.endOffset().getAsLong()) {
                            doubts.remove(partition, doubt);
                        } else {
                            blocked.put(partition, stable);
                        }
                    }
                });
        return blocked;
    }

    /**
     * The doubt about one partition.
     *
     * @param endOffset empty until the partition has responded
     * @param sinceMs when it did
     */
    private record Doubt(boolean isFromStart, OptionalLong endOffset, long sinceMs) {}
}
