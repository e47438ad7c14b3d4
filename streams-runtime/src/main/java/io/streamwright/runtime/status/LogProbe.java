package io.streamwright.runtime.status;

import com.google.common.collect.Sets;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.loop.Clock;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the high watermarks and last stable offsets of an instance's partitions in the background, in order to
 * measure lag and to detect open transactions and broker outages. A worker's consumer cannot provide this: it does not
 * update the lag of paused partitions, and its polls are equally empty whether a partition has no new records, is
 * blocked by an open transaction or is unreachable.
 *
 * <p>A request can also be late because this instance is busy. The wait therefore counts as an outage only while no
 * task commits new input from a partition that the request is waiting for.
 *
 * <p>Thread-safe. The lock is never held during a call to the log. Times are milliseconds of a monotonic clock.
 */
public final class LogProbe {

    /** How long a request may wait for its response before that counts as an outage. */
    static final long OUTAGE_AFTER_MS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(LogProbe.class);

    private static final long WATCHED_INTERVAL_MS = 1_000;
    private static final long UNWATCHED_INTERVAL_MS = 10_000;

    /** How long after a call of {@link #watch} the shorter interval applies. */
    private static final long WATCHED_FOR_MS = 60_000;

    private static final long NOT_YET = Long.MIN_VALUE;

    private final Clock clock;

    private LogOffsets offsets = LogOffsets.NONE;
    private long watchedUntilMs = NOT_YET;
    private long lastEndedMs = NOT_YET;
    private long waitingSinceMs = NOT_YET;
    /** The partitions for which the current look-up, or the last one if it failed, has no response. */
    private final Set<TopicPartition> unanswered = new HashSet<>();

    /** The end offsets that others want with the next look-up. They play no part in finding outages. */
    private final Map<TopicPartition, LongConsumer> wanted = new HashMap<>();

    private boolean lookingUp;
    private boolean identifying;

    /** For each blocked partition, the offset of the transaction that was last searched for. */
    private Map<TopicPartition, Long> searched = Map.of();

    LogProbe(Clock clock) {
        this.clock = clock;
    }

    /** For the next minute, makes look-ups more frequent and finds the transactional ids of open transactions. */
    public synchronized void watch() {
        watchedUntilMs = clock.monotonicMs() + WATCHED_FOR_MS;
    }

    /** Adds a partition to the requests of the next look-up, and passes its end offset on if that succeeds. */
    public synchronized void include(TopicPartition partition, LongConsumer receiver) {
        wanted.put(partition, receiver);
    }

    private synchronized Map<TopicPartition, LongConsumer> takeWanted() {
        Map<TopicPartition, LongConsumer> taken = Map.copyOf(wanted);
        wanted.clear();
        return taken;
    }

    synchronized LogOffsets offsets() {
        return offsets;
    }

    /** Returns for how long at least one broker has not responded; empty if there is no outage. */
    synchronized OptionalLong outageMs() {
        long silentMs = waitingSinceMs == NOT_YET ? 0 : clock.monotonicMs() - waitingSinceMs;
        return silentMs >= OUTAGE_AFTER_MS ? OptionalLong.of(silentMs) : OptionalLong.empty();
    }

    /** Returns the partitions without a response; none unless there is an outage. */
    synchronized Set<TopicPartition> unreachable() {
        return outageMs().isPresent() ? Set.copyOf(unanswered) : Set.of();
    }

    /** Notes that tasks have just committed new records from these partitions, so their leaders respond. */
    synchronized void served(Set<TopicPartition> partitions) {
        if (!Collections.disjoint(unanswered, partitions)) {
            waitingSinceMs = clock.monotonicMs();
        }
    }

    synchronized boolean isDue() {
        long nowMs = clock.monotonicMs();
        long intervalMs = nowMs < watchedUntilMs ? WATCHED_INTERVAL_MS : UNWATCHED_INTERVAL_MS;
        return !lookingUp && nowMs >= lastEndedMs + intervalMs;
    }

    /**
     * Starts a look-up on the log's executor for blocking calls. Call it only if {@link #isDue} is true.
     *
     * @param positions the partitions to look up, each with the next offset that its reader needs
     */
    void start(EngineLog log, Map<TopicPartition, Long> positions) {
        synchronized (this) {
            lookingUp = true;
            if (waitingSinceMs == NOT_YET) {
                restartWait(positions.keySet());
            }
        }
        log.blockingCalls().execute(() -> lookUp(log, positions));
    }

    private void lookUp(EngineLog log, Map<TopicPartition, Long> positions) {
        boolean responded = true;
        try {
            Map<TopicPartition, Long> end = offsetsOf(log.topics(), positions.keySet(), OffsetQuery.END, takeWanted());
            List<TopicPartition> unread = end.keySet().stream()
                    .filter(partition -> positions.getOrDefault(partition, 0L) < end.getOrDefault(partition, 0L))
                    .toList();
            restartWait(unread);
            Map<TopicPartition, Long> stable = new HashMap<>(end);
            unread.forEach(stable::remove);
            stable.putAll(offsetsOf(log.topics(), unread, OffsetQuery.STABLE, Map.of()));
            if (update(stable, end)) {
                log.blockingCalls().execute(() -> identify(log.topics()));
            }
        } catch (RuntimeException e) {
            // Tasks meet and report the errors that matter to them.
            LOG.debug("cannot look up the end offsets", e);
            responded = isResponse(e);
        } finally {
            ended(responded);
        }
    }

    private static boolean isResponse(RuntimeException error) {
        return !(error instanceof RetriableException) || error instanceof UnknownTopicOrPartitionException;
    }

    /** Leaves out the partitions that are deleted or denied, so that the lag of the others stays known. */
    private Map<TopicPartition, Long> offsetsOf(
            LogAdmin topics,
            Collection<TopicPartition> partitions,
            OffsetQuery query,
            Map<TopicPartition, LongConsumer> forOthers) {
        Map<TopicPartition, CompletableFuture<Long>> results = new HashMap<>(
                PartitionLookups.request(topics, Sets.union(Set.copyOf(partitions), forOthers.keySet()), query));
        forOthers.forEach((partition, receiver) -> {
            var _ = Objects.requireNonNull(results.remove(partition)).thenAccept(receiver::accept);
        });
        synchronized (this) {
            awaits(partitions);
            results.replaceAll((partition, result) -> result.thenApply(offset -> answered(partition, offset)));
        }
        Map<TopicPartition, Long> found = new HashMap<>();
        results.forEach((partition, result) -> {
            try {
                found.put(partition, PartitionLookups.resultOf(result));
            } catch (RuntimeException e) {
                if (!isResponse(e)) {
                    throw e;
                }
                LOG.debug("cannot look up the end offset of {}", partition, e);
            }
        });
        return found;
    }

    private synchronized void awaits(Collection<TopicPartition> partitions) {
        unanswered.clear();
        unanswered.addAll(partitions);
    }

    private synchronized long answered(TopicPartition partition, long offset) {
        unanswered.remove(partition);
        return offset;
    }

    private synchronized void restartWait(Collection<TopicPartition> partitions) {
        awaits(partitions);
        waitingSinceMs = clock.monotonicMs();
    }

    private synchronized void ended(boolean responded) {
        lookingUp = false;
        lastEndedMs = clock.monotonicMs();
        if (responded) {
            waitingSinceMs = NOT_YET;
            unanswered.clear();
        }
    }

    /** Stores the result of a look-up, and returns whether the caller must {@link #identify} a new block. */
    private synchronized boolean update(Map<TopicPartition, Long> stable, Map<TopicPartition, Long> end) {
        Map<TopicPartition, LogOffsets.Block> blocks = new HashMap<>();
        stable.forEach((partition, offset) -> {
            if (offset.equals(offsets.stable().get(partition))
                    && offset < offsets.end().getOrDefault(partition, 0L)) {
                long hidden = end.getOrDefault(partition, offset) - offset;
                Optional<TransactionListing> known =
                        offsets.blockAt(partition, offset).flatMap(LogOffsets.Block::transaction);
                blocks.put(partition, new LogOffsets.Block(partition, offset, hidden, known));
            }
        });
        offsets = new LogOffsets(stable, end, blocks);
        Map<TopicPartition, Long> blocked = new HashMap<>();
        blocks.forEach((partition, block) -> blocked.put(partition, block.offset()));
        // Listing transactions is expensive on a large cluster: once for each block, and only while watched.
        if (identifying
                || clock.monotonicMs() >= watchedUntilMs
                || searched.entrySet().containsAll(blocked.entrySet())) {
            return false;
        }
        searched = blocked;
        identifying = true;
        return true;
    }

    private void identify(LogAdmin topics) {
        List<TransactionListing> listed = List.of();
        try {
            listed = topics.transactions();
        } catch (RuntimeException e) {
            LOG.debug("cannot list the transactions, so the open one stays unnamed", e);
        } finally {
            identified(listed);
        }
    }

    private synchronized void identified(List<TransactionListing> listed) {
        identifying = false;
        Map<TopicPartition, LogOffsets.Block> blocks = new HashMap<>(offsets.blocks());
        blocks.replaceAll((partition, block) -> Long.valueOf(block.offset()).equals(searched.get(partition))
                ? new LogOffsets.Block(partition, block.offset(), block.hidden(), oldestOn(partition, listed))
                : block);
        offsets = new LogOffsets(offsets.stable(), offsets.end(), blocks);
    }

    private static Optional<TransactionListing> oldestOn(TopicPartition partition, List<TransactionListing> listed) {
        return listed.stream()
                .filter(open ->
                        open.startTimeMs().isPresent() && open.partitions().contains(partition))
                .min(Comparator.comparingLong(open -> open.startTimeMs().getAsLong()));
    }
}
