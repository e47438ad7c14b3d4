package io.streamwright.transaction.committer;

import com.google.common.collect.Sets;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the shared transactional ids out of use whose last transaction is not closed in all of its partitions.
 *
 * <p>Such an id waits for an unavailable partition: it can neither be opened nor begin a transaction until that partition
 * has its marker. If the marker was skipped, the id's next transaction would even decide the records of the last one. So
 * the id is parked, and its committer goes on with a spare one.
 *
 * <p>The partitions that parked ids wait for count as unavailable. Commits that write to them wait without a
 * transaction, so an outage parks only the ids that were in use when it began.
 *
 * <p>Thread-safe: one lock, which is not held during calls of the log. A parked id belongs to this loop, and any other
 * to its committer.
 */
final class ParkedIds implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ParkedIds.class);
    private static final long CHECK_INTERVAL_MS = 500;

    private final CommitterResources shared;
    private final WriterOptions like;
    private final CommitQueue queue;
    private final Runnable wake;
    private final Map<String, Set<TopicPartition>> parked = new TreeMap<>();
    private long reportDueMs = NEVER;

    ParkedIds(CommitterResources shared, WriterLoad load, CommitQueue queue, Runnable wake) {
        this.shared = shared;
        this.like = shared.settings().writer(shared.settings().applicationId(), load);
        this.queue = queue;
        this.wake = wake;
    }

    /** Returns the producers of a committer, which keeps its id until that is parked, and then takes the first one that is not. */
    Sequence sequence(int committer, List<String> ids) {
        return new Sequence(committer, ids);
    }

    @Override
    public long step(long nowMs) {
        Set<String> ids = snapshot().keySet();
        if (ids.isEmpty()) {
            reportDueMs = NEVER;
            return NEVER;
        }
        try {
            update(ids, shared.settle(ids, like));
        } catch (RuntimeException e) {
            LOG.warn("transactional ids {} stay parked, because they cannot be checked: {}", ids, e.toString());
        }
        if (nowMs >= reportDueMs) {
            queue.delayHeld(notSettled(snapshot()));
            reportDueMs = NEVER;
        }
        // A task that hears nothing for the request timeout would reopen.
        long intervalMs = Math.min(
                shared.settings().transactionTimeout().toMillis(),
                shared.errors().requestTimeoutMs() / 2);
        reportDueMs = Math.min(reportDueMs, nowMs + intervalMs);
        return shared.nowMs() + CHECK_INTERVAL_MS;
    }

    private synchronized Map<String, Set<TopicPartition>> snapshot() {
        return new TreeMap<>(parked);
    }

    private synchronized void update(Set<String> checked, Map<String, Set<TopicPartition>> unsettled) {
        boolean wasEmpty = parked.isEmpty();
        for (String id : checked) {
            Set<TopicPartition> partitions = unsettled.get(id);
            if (partitions == null) {
                if (parked.remove(id) != null) {
                    LOG.info("transactional id {} is usable again", id);
                }
            } else if (parked.put(id, partitions) == null && !partitions.isEmpty()) {
                LOG.warn("transactional id {} is parked until its last transaction is closed in {}", id, partitions);
            }
        }
        queue.unavailable(parked.values().stream().flatMap(Set::stream).collect(Collectors.toSet()));
        if (wasEmpty && !parked.isEmpty()) {
            wake.run();
        }
    }

    static TimeoutException notSettled(Map<String, Set<TopicPartition>> unsettled) {
        List<String> partitions = unsettled.values().stream()
                .flatMap(Set::stream)
                .map(Object::toString)
                .distinct()
                .sorted()
                .toList();
        return new TimeoutException(
                partitions.isEmpty()
                        ? "the transaction coordinator does not respond, or an earlier transaction is open in an output"
                        : "records for " + partitions
                                + " cannot be written: an earlier transaction is not closed there,"
                                + " because the partition is unavailable or lacks a marker");
    }

    @Override
    public void reset(RuntimeException cause) {
        // nothing waits for it
    }

    /** The transactional ids of one committer. */
    final class Sequence implements ProducerSource {
        private final int committer;
        private final List<String> ids;

        // Volatile: other threads report them.
        private volatile boolean hasCheckedAll;
        private volatile String current;

        private Sequence(int committer, List<String> ids) {
            this.committer = committer;
            this.ids = ids;
            this.current = ids.get(0);
        }

        @Override
        public long neededFromMs() {
            return queue.neededFromMs(committer);
        }

        /** Returns whether the transactions of an earlier run are closed or parked. */
        boolean hasCheckedAll() {
            return hasCheckedAll;
        }

        @Override
        public void closeTransactions() {
            boolean isNeeded = committer < queue.neededCommitters();
            if (hasCheckedAll && !isNeeded) {
                return;
            }
            // At first any of the ids may have a transaction of an earlier run, and later only the last one used.
            Set<String> checked = Sets.difference(
                            hasCheckedAll ? Set.of(current) : Set.copyOf(ids),
                            snapshot().keySet())
                    .immutableCopy();
            if (!checked.isEmpty()) {
                update(checked, shared.settle(checked, like));
            }
            if (!isNeeded && !snapshot().containsKey(current)) {
                // In place of opening the id: settling ends nothing on a log that describes no transactions.
                shared.support().fence(Set.of(current), shared.settings().transactionTimeout());
            }
            hasCheckedAll = true;
        }

        @Override
        public GroupCommitSupport.Writer open() {
            Map<String, Set<TopicPartition>> unusable = snapshot();
            // Opening the same id fences the last producer, whose requests may still be on their way.
            current = Stream.concat(Stream.of(current), ids.stream())
                    .filter(id -> !unusable.containsKey(id))
                    .findFirst()
                    .orElseThrow(() -> notSettled(unusable));
            return shared.support().openSharedWriter(shared.settings().writer(current, like.load()));
        }

        @Override
        public boolean isSettled() {
            return shared.settle(Set.of(current), like).isEmpty();
        }

        @Override
        public String toString() {
            return current;
        }
    }
}
