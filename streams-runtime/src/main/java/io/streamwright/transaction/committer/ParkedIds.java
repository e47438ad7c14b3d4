package io.streamwright.transaction.committer;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import io.streamwright.loop.SteppedLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the transactional ids out of use whose last transaction is not shown to be closed in all of its partitions.
 *
 * <p>If the marker of that transaction was skipped, the id's next transaction would decide its records. So the id is parked, and
 * its committer goes on with a spare one.
 *
 * <p><b>Rule: doubt may cost an id, but never the commits.</b> There is always another id. A commit waits only if a parked id has
 * found one of its partitions unavailable. It waits without a transaction, so an outage parks only the ids that were in use
 * when it began.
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

    /** Of the partitions that each parked id waits for, those that are unavailable. */
    private final Map<String, Set<TopicPartition>> unavailable = new HashMap<>();

    private long reportDueMs = NEVER;

    ParkedIds(CommitterResources shared, WriterLoad load, CommitQueue queue, Runnable wake) {
        this.shared = shared;
        this.like = shared.settings().writer(shared.settings().applicationId(), load);
        this.queue = queue;
        this.wake = wake;
    }

    /** Returns the producers of a committer, which keeps its id until that is parked, and then takes the first one that is not. */
    Sequence sequence(String instance, int committer) {
        return new Sequence(instance, committer);
    }

    /** Fences the ids that previous owners of tasks may have had. One whose outcome the fence would erase too early is parked instead. */
    void fence(Set<String> ids) {
        Set<String> withOutcome = shared.support().withOutcome(notParked(ids));
        settleOrPark(withOutcome);
        shared.support().fence(notParked(ids), shared.settings().transactionTimeout());
    }

    /** Ids that are parked already are left to the loop. */
    private void settleOrPark(Collection<String> ids) {
        Set<String> checked = notParked(ids);
        if (!checked.isEmpty()) {
            update(checked, shared.settle(checked, like));
        }
    }

    private synchronized Set<String> notParked(Collection<String> ids) {
        return Sets.difference(Set.copyOf(ids), parked.keySet()).immutableCopy();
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
            queue.delayHeld(notSettled(unavailablePartitions()));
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

    private synchronized Set<TopicPartition> unavailablePartitions() {
        return unavailable.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    private synchronized void update(Set<String> checked, Map<String, Set<TopicPartition>> unsettled) {
        boolean wasEmpty = parked.isEmpty();
        for (String id : checked) {
            Set<TopicPartition> partitions = unsettled.get(id);
            if (partitions == null) {
                unavailable.remove(id);
                if (parked.remove(id) != null) {
                    LOG.info("transactional id {} is usable again", id);
                }
            } else {
                unavailable.put(id, shared.unavailable(id, partitions));
                if (parked.put(id, partitions) == null && !partitions.isEmpty()) {
                    LOG.warn(
                            "transactional id {} is parked until its last transaction is shown to be closed in {}",
                            id,
                            partitions);
                }
            }
        }
        queue.unavailable(unavailablePartitions());
        if (wasEmpty && !parked.isEmpty()) {
            wake.run();
        }
    }

    /** Prefers the current id: opening it fences the last producer, whose requests may still be on their way. */
    static Optional<String> firstUsable(String current, List<String> ids, Set<String> unusable) {
        return Stream.concat(Stream.of(current), ids.stream())
                .filter(id -> !unusable.contains(id))
                .findFirst();
    }

    static TimeoutException notSettled(Set<TopicPartition> unavailable) {
        return new TimeoutException(
                unavailable.isEmpty()
                        ? "the last transaction cannot be checked, because the brokers do not respond"
                        : "records for "
                                + unavailable.stream()
                                        .map(Object::toString)
                                        .sorted()
                                        .toList()
                                + " cannot be written: an earlier transaction is not closed there,"
                                + " because the partition is unavailable");
    }

    @Override
    public void reset(RuntimeException cause) {
        // nothing waits for it
    }

    /** The transactional ids of one committer. */
    final class Sequence implements ProducerSource {
        private final String instance;
        private final int committer;
        private final List<String> ids;

        // Volatile: other threads report them.
        private volatile boolean hasCheckedAll;
        private volatile String current;

        private Sequence(String instance, int committer) {
            this.instance = instance;
            this.committer = committer;
            this.ids = new ArrayList<>(shared.settings().sharedIds(instance, committer));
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
            settleOrPark(hasCheckedAll ? Set.of(current) : ids);
            if (!isNeeded && !snapshot().containsKey(current)) {
                // In place of opening the id: settling ends nothing on a log that describes no transactions.
                shared.support().fence(Set.of(current), shared.settings().transactionTimeout());
            }
            hasCheckedAll = true;
        }

        @Override
        public GroupCommitSupport.Writer open() {
            current = usableId();
            return shared.support().openSharedWriter(shared.settings().writer(current, like.load()));
        }

        private String usableId() {
            while (true) {
                Map<String, Set<TopicPartition>> unusable = snapshot();
                Optional<String> usable = firstUsable(current, ids, unusable.keySet());
                if (usable.isPresent()) {
                    return usable.get();
                }
                if (unusable.getOrDefault(Iterables.getLast(ids), Set.of()).isEmpty()) {
                    throw notSettled(Set.of()); // further ids would get no response either
                }
                List<String> more = shared.settings().sharedIds(instance, committer, ids.size());
                settleOrPark(more);
                ids.addAll(more);
            }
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
