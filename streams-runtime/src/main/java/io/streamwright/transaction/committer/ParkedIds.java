package io.streamwright.transaction.committer;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.SteppedLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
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
 * its committer goes on with a spare one. All committers of an instance draw from the same ids.
 *
 * <p><b>Rule: doubt may cost an id, but never the commits.</b> There is always another id. A commit waits only if a parked id has
 * found one of its partitions unavailable. It waits without a transaction, so an outage parks only the ids that were in use
 * when it began.
 *
 * <p>The committers of an instance draw from 64 ids at first, a task has four, and more are added when all are parked. The other instances
 * list the added ids of one that has left the group. After any other crash, a transaction of such an id can stay open until its timeout.
 *
 * <p>Thread-safe: one lock, which is not held during calls of the log. A parked id belongs to this loop, and any other
 * to its committer.
 */
final class ParkedIds implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ParkedIds.class);
    private static final long CHECK_INTERVAL_MS = 500;

    /** The committers that open their ids at the start, which ends their transactions. */
    private static final int OPENED_AT_START = 2;

    private static final int ADDED_IDS = 16;

    /** Once lanes may open, so few ids are fenced at a time that each lane still finds one that the next run will end. */
    private static final int FENCED_BESIDE_LANES = 8;

    private final CommitterResources shared;
    private final String instance;
    private final WriterOptions like;
    private final CommitQueue queue;
    private final Runnable wake;
    private final Map<String, Set<TopicPartition>> parked = new TreeMap<>();

    /** Of the partitions that each parked id waits for, those that are unavailable. */
    private final Map<String, Set<TopicPartition>> unavailable = new HashMap<>();

    /** The ids of this instance, and those of them that committers have. */
    private final List<String> ids;

    private final Set<String> taken = new HashSet<>();
    private int nextNumber = CommitterSettings.SHARED_IDS;
    private long reportDueMs = NEVER;

    /** The ids under which an earlier run may still have an open transaction. */
    private final Set<String> unfenced = new TreeSet<>();

    /** No committer opens these, or the fence would abort its transaction. */
    private Set<String> beingFenced = Set.of();

    private long earlierRunTimesOutMs;

    // Volatile: set by the first committer.
    private volatile boolean hasEndedEarlierRun;

    ParkedIds(CommitterResources shared, String instance, WriterLoad load, CommitQueue queue, Runnable wake) {
        this.shared = shared;
        this.instance = instance;
        this.ids = new ArrayList<>(shared.settings().sharedIds(instance));
        this.like = shared.settings().writer(shared.settings().applicationId(), load);
        this.queue = queue;
        this.wake = wake;
    }

    /**
     * Returns the producers of a committer, which keeps its id until that is parked, and then takes the first one that is free.
     *
     * @param producers returns how many producers share the memory
     */
    synchronized Sequence sequence(int committer, IntSupplier producers) {
        String id = Iterables.find(ids, any -> !taken.contains(any));
        taken.add(id);
        return new Sequence(committer, id, producers);
    }

    /** Returns whether the transactions of an earlier run are closed or parked. */
    boolean hasEndedEarlierRun() {
        return hasEndedEarlierRun;
    }

    /** That run may have had any number of lanes. No committer opens an id meanwhile. */
    private void endEarlierRun() {
        List<String> all = shared.settings().sharedIds(instance);
        settleOrPark(all);
        // Settling ends nothing on a log that describes no transactions.
        synchronized (this) {
            unfenced.addAll(notParked(all.subList(OPENED_AT_START, all.size())));
            earlierRunTimesOutMs =
                    shared.nowMs() + shared.settings().transactionTimeout().toMillis();
        }
        boolean isFenced = fenceEarlierRun(all.size());
        hasEndedEarlierRun = true;
        if (!isFenced) {
            wake.run();
        }
        queue.wakeAllCommitters();
    }

    /** Returns whether nothing is left to fence. */
    private boolean fenceEarlierRun(int idsPerCall) {
        List<String> left;
        synchronized (this) {
            left = List.copyOf(unfenced);
        }
        boolean isFenced = true;
        for (List<String> some : Lists.partition(left, idsPerCall)) {
            isFenced &= tryToFence(some);
        }
        return isFenced;
    }

    private boolean tryToFence(List<String> some) {
        Set<String> fenced;
        synchronized (this) {
            if (shared.nowMs() >= earlierRunTimesOutMs) {
                unfenced.clear();
            }
            fenced = notParked(some.stream().filter(unfenced::contains).toList());
            beingFenced = fenced;
        }
        try {
            if (!fenced.isEmpty()) {
                shared.support().fence(fenced, shared.settings().transactionTimeout());
            }
        } catch (RuntimeException e) {
            if (hasEndedEarlierRun) {
                LOG.debug("transactions of an earlier run still cannot be ended", e);
            } else {
                LOG.warn("transactions of an earlier run cannot be ended yet: {}", e.toString());
            }
            return false;
        } finally {
            synchronized (this) {
                beingFenced = Set.of();
            }
        }
        synchronized (this) {
            some.forEach(unfenced::remove);
        }
        return true;
    }

    /** Returns the id that a committer takes in place of its current one, or that one; empty if all are parked or taken. */
    private synchronized Optional<String> exchange(String current) {
        Set<String> unusable =
                Sets.union(Sets.union(parked.keySet(), beingFenced), Sets.difference(taken, Set.of(current)));
        Optional<String> usable = firstUsable(current, ids, unusable);
        usable.ifPresent(id -> {
            taken.remove(current);
            taken.add(id);
            unfenced.remove(id);
        });
        return usable;
    }

    private void addIds() {
        List<String> more;
        synchronized (this) {
            String lastParked = Iterables.getLast(Iterables.filter(ids, parked::containsKey), "");
            if (Set.of().equals(parked.get(lastParked))) {
                throw notSettled(Set.of()); // further ids would get no response either
            }
            more = shared.settings().sharedIds(instance, nextNumber, ADDED_IDS);
            nextNumber += ADDED_IDS;
        }
        settleOrPark(more);
        synchronized (this) {
            ids.addAll(more);
        }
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
        boolean isFenced = !hasEndedEarlierRun || fenceEarlierRun(FENCED_BESIDE_LANES);
        Set<String> checked = snapshot().keySet();
        if (checked.isEmpty()) {
            reportDueMs = NEVER;
            return isFenced ? NEVER : shared.nowMs() + CHECK_INTERVAL_MS;
        }
        try {
            update(checked, shared.settle(checked, like));
        } catch (RuntimeException e) {
            LOG.warn("transactional ids {} stay parked, because they cannot be checked: {}", checked, e.toString());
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
        private final int committer;
        private final IntSupplier producers;
        private boolean hasOpened;

        // Volatile: other threads report it.
        private volatile String current;

        private Sequence(int committer, String id, IntSupplier producers) {
            this.committer = committer;
            this.current = id;
            this.producers = producers;
        }

        @Override
        public long neededFromMs() {
            return committer == 0 || hasEndedEarlierRun ? queue.neededFromMs(committer) : NEVER;
        }

        @Override
        public void closeTransactions() {
            if (hasOpened) {
                settleOrPark(Set.of(current));
            } else if (committer == 0 && !hasEndedEarlierRun) {
                endEarlierRun();
            }
        }

        @Override
        public GroupCommitSupport.Writer open() {
            current = usableId();
            hasOpened = true; // also if the call fails
            WriterLoad load = like.load();
            var sized = new WriterLoad(producers.getAsInt(), load.topics(), load.changelogs(), load.hasDynamicTopics());
            return shared.support().openSharedWriter(shared.settings().writer(current, sized));
        }

        private String usableId() {
            while (true) {
                Optional<String> usable = exchange(current);
                if (usable.isPresent()) {
                    return usable.get();
                }
                addIds();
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
