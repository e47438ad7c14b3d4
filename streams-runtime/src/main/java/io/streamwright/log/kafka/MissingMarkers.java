package io.streamwright.log.kafka;

import static io.streamwright.log.kafka.KafkaFailures.await;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.kafka.Doubts.Doubt;
import io.streamwright.log.kafka.MarkerRepair.Open;
import io.streamwright.log.kafka.MarkerRepair.State;
import io.streamwright.log.kafka.OpenPartitions.Survey;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsOptions;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that the last transaction of a transactional id is closed in all of its partitions.
 *
 * <p>A coordinator that finds no leader for a partition while it writes markers takes the partition for deleted, and
 * completes the transaction without that marker (KAFKA-20734). No response shows this. The transaction stays open in
 * that partition, and takes the outcome of the producer's next one: committed records are lost, or aborted ones shown.
 *
 * <p><b>Invariant: no id is opened, and none begins a transaction, before it has been {@link #settle}d:</b> the leaders
 * have shown that its last transaction is closed. A transaction that is open in a partition is therefore the id's last,
 * and the coordinator still has its outcome. There are two proofs:
 *
 * <ul>
 *   <li>After a commit of a writer that still has the id, each last stable offset has passed the committed records. A
 *       leader moves it only once the marker is replicated, so the coordinator need not be asked.
 *   <li>Otherwise the coordinator has completed the transaction, and after that no leader lists it as open. A marker that
 *       is missing then is written if {@link MarkerRepair} can prove its outcome, and otherwise the id stays in doubt.
 *       {@link Doubts} has the rule for leaders that list no transactions.
 * </ul>
 *
 * <p>The first proof takes one {@code ListOffsets} to each leader, and one for the group's partition of
 * {@code __consumer_offsets}. The second is used after an abort or a restart, if the first takes longer than 100 ms, or
 * if a leader has acknowledged records without an offset.
 *
 * <p>After a restart, the last transaction's partitions are unknown. So a committer checks all outputs and internal topics, and a task with
 * its own id those that it writes. That includes orphaned topics, and at the first start of a deployment the outputs that it drops.
 * docs/operate/kafka.md#what-the-check-misses lists the limits.
 *
 * <p>Thread-safe.
 */
final class MissingMarkers {
    private static final Logger LOG = LoggerFactory.getLogger(MissingMarkers.class);

    /** How long one call waits for a coordinator to write markers. */
    private static final int COMPLETION_WAIT_MS = 500;

    /** How long a new doubt is waited out. The transactions of other instances normally end well within this time. */
    private static final int DOUBT_WAIT_MS = 1_000;

    private static final long FIRST_PAUSE_MS = 5;
    private static final long REPORT_INTERVAL_MS = 60_000;

    /** Generated ids are never opened again. Beyond this many closed writers, the oldest id is settled as after a restart. */
    static final int MAX_CLOSED_WRITERS = 2_048;

    private final AdminRequests requests;
    private final Supplier<Admin> singleAttempts;
    private final MarkerRepair repair;
    private final Clock clock;
    private final PartitionLeaders leaders;
    private final Doubts doubts;
    private final OpenPartitions partitions;
    private final BlockedPartitions blocked;
    private final StableOffsets stable;

    /** By transactional id, the transaction that a writer of this client has begun and that is not settled yet. */
    private final Map<String, TransactionTargets> written = new ConcurrentHashMap<>();

    /** The last transactions of closed writers, oldest first. Guarded by this. */
    private final Queue<Map.Entry<String, TransactionTargets>> closed = new ArrayDeque<>();

    /** The messages about hanging transactions that were logged lately. */
    private final Cache<String, Boolean> reported = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(REPORT_INTERVAL_MS))
            .build();

    /** The partitions for which a marker was refused lately. Each attempt is a denial in the brokers' audit log. */
    private final Cache<TopicPartition, Boolean> denied = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(REPORT_INTERVAL_MS))
            .build();

    // Volatile: set by any thread that settles ids.
    private volatile boolean isSupported = true;

    /** Once the cluster has described a transaction, an error no longer means that it lacks the request. */
    private volatile boolean hasDescribed;

    /** @param singleAttempts supplies an admin client that repeats no request */
    MissingMarkers(AdminRequests requests, Supplier<Admin> singleAttempts, Clock clock) {
        this.requests = requests;
        this.singleAttempts = singleAttempts;
        this.repair = new MarkerRepair(requests);
        this.clock = clock;
        this.leaders = new PartitionLeaders(requests, clock);
        this.doubts = new Doubts(leaders, clock);
        this.partitions = new OpenPartitions(requests, leaders);
        this.blocked = new BlockedPartitions(leaders, partitions, repair, doubts::isAwaited, clock);
        this.stable = new StableOffsets(leaders, partitions, clock);
    }

    BlockedPartitions blocked() {
        return blocked;
    }

    /** See {@link GroupCommitSupport#markerSweep}. */
    Runnable sweep(Predicate<String> ids, Set<String> topics, String group) {
        return new MarkerSweep(
                leaders, partitions, repair, ids, () -> partitions.of(WriterLoad.UNKNOWN, topics, Optional.of(group)));
    }

    /** Returns false if the cluster has refused to describe transactions, so that settling an id proves nothing. */
    boolean isSupported() {
        return isSupported;
    }

    /** See {@link GroupCommitSupport#inDoubt}. */
    Set<TopicPartition> inDoubt(String transactionalId) {
        return doubts.partitionsOf(transactionalId);
    }

    /** Notes a writer's transaction, so that only its partitions have to be checked. */
    void begun(String transactionalId, TransactionTargets transaction) {
        doubts.settled(transactionalId);
        transaction.begun(clock.monotonicMs());
        written.put(transactionalId, transaction);
    }

    /** Returns the source of the first proof. */
    StableOffsets stableOffsets() {
        return stable;
    }

    /** Waits briefly until readers can see all that the partitions hold now. For clusters that describe no transactions. */
    boolean awaitStable(Set<TopicPartition> ended) {
        return stable.awaitPassed(ended, Map.of(), clock.monotonicMs(), 2 * DOUBT_WAIT_MS);
    }

    synchronized void writerClosed(String transactionalId, TransactionTargets last) {
        last.abandon();
        closed.add(Map.entry(transactionalId, last));
        closed.retainAll(written.entrySet());
        if (closed.size() > MAX_CLOSED_WRITERS) {
            written.entrySet().remove(closed.remove());
        }
    }

    /** Returns whether a writer of this client is still waiting for the id to be settled. */
    boolean isAwaited(String transactionalId) {
        TransactionTargets last = written.get(transactionalId);
        return last != null && !last.isAbandoned();
    }

    /**
     * Settles the id of a writer that is about to begin a transaction, unless that has been done since its last one.
     *
     * @throws TimeoutException if that takes longer than the transaction timeout
     */
    void requireSettled(WriterOptions writer) {
        if (written.containsKey(writer.transactionalId())) {
            awaitSettled(writer, Set.of(), Optional.empty(), clock.monotonicMs(), writer.transactionTimeout());
        }
    }

    /**
     * Settles an id that is about to be opened, which takes it from any writer that has it.
     *
     * @throws TimeoutException if that takes longer than the open timeout
     */
    void takeOver(WriterOptions writer, Set<String> moreTopics, Optional<String> group) {
        long startMs = clock.monotonicMs();
        TransactionTargets own = written.get(writer.transactionalId());
        if (own != null) { // that says nothing of another process, which may have used the id since
            own.abandon();
            awaitSettled(writer, Set.of(), Optional.empty(), startMs, writer.openTimeout());
        }
        awaitSettled(writer, moreTopics, group, startMs, writer.openTimeout());
    }

    private void awaitSettled(
            WriterOptions writer, Set<String> moreTopics, Optional<String> group, long startMs, Duration limit) {
        String id = writer.transactionalId();
        while (true) {
            Set<TopicPartition> open = trySettle(writer, moreTopics, group);
            if (open == null) {
                return;
            }
            if (clock.monotonicMs() - startMs >= TimeUnit.MILLISECONDS.convert(limit)) {
                throw new TimeoutException(
                        open.isEmpty()
                                ? "the coordinator of transactional id " + id + " does not respond"
                                : "the last transaction of " + id + " may still be open in " + open
                                        + ", which are unavailable or lack its marker; the next one would decide its records");
            }
            Pause.forMs(COMPLETION_WAIT_MS / 5);
        }
    }

    /** Returns the partitions that the id waits for, as far as they are known; null if it is settled. */
    private @Nullable Set<TopicPartition> trySettle(
            WriterOptions writer, Set<String> moreTopics, Optional<String> group) {
        String id = writer.transactionalId();
        return settleByOffsets(id)
                ? null
                : settleByCoordinators(Set.of(id), writer, moreTopics, group, /* areOfCommitters= */ false)
                        .get(id);
    }

    /** See {@link GroupCommitSupport#forgetTransactions}. */
    void forget(Set<String> ids) {
        written.keySet().removeAll(ids);
    }

    /** See {@link GroupCommitSupport#settle}. */
    Map<String, Set<TopicPartition>> settle(Set<String> ids, WriterOptions like, Optional<String> group) {
        Set<String> unproven = new HashSet<>(ids);
        unproven.removeIf(this::settleByOffsets);
        return unproven.isEmpty()
                ? Map.of()
                : settleByCoordinators(unproven, like, Set.of(), group, /* areOfCommitters= */ true);
    }

    /** Seeks the first proof, and returns whether it has settled the id. */
    boolean settleByOffsets(String id) {
        TransactionTargets last = written.get(id);
        if (last == null || last.isAbandoned() || !last.isStable()) {
            return false;
        }
        written.remove(id, last);
        return true;
    }

    /** Seeks the second proof. Every id needs it before it is opened, so this sees the topics of all writers. */
    private Map<String, Set<TopicPartition>> settleByCoordinators(
            Set<String> ids,
            WriterOptions like,
            Set<String> moreTopics,
            Optional<String> group,
            boolean areOfCommitters) {
        Map<String, TransactionTargets> own = Map.copyOf(Maps.filterKeys(written, ids::contains));
        Map<String, Doubt> states = Maps.toMap(ids, id -> doubts.of(id, own.get(id)));
        states.values().forEach(doubt -> doubt.remainsIn(doubt.awaited(), Set.of()));
        blocked.writtenBy(like);
        Ends ends = awaitEnds(ids, areOfCommitters ? Duration.ofMillis(requests.timeoutMs()) : like.openTimeout(), own);
        Map<String, Set<TopicPartition>> unsettled = new HashMap<>(ends.waiting());
        try {
            Supplier<Set<TopicPartition>> anywhere =
                    Suppliers.memoize(() -> partitions.of(like.load(), moreTopics, group));
            List<Check> checks = new ArrayList<>();
            ends.completed().forEach((id, last) -> {
                TransactionTargets known = own.get(id);
                Set<TopicPartition> open = new HashSet<>(known == null ? anywhere.get() : partitions.of(known));
                open.addAll(ends.aborted().getOrDefault(id, Set.of()));
                Doubt doubt = requireNonNull(states.get(id));
                open.addAll(doubt.awaited());
                doubt.completed(last, areOfCommitters);
                checks.add(new Check(id, last, known != null && !known.isCommitRequested(), doubt, open));
            });
            askLeaders(checks);
            checks.stream()
                    .filter(check -> !check.open().isEmpty())
                    .forEach(check -> unsettled.put(check.id(), check.open()));
            stillOpen(checks).forEach(blocked::unsettled);
        } catch (RetriableException noMetadata) {
            LOG.debug(
                    "the last transactions of {} cannot be checked yet",
                    ends.completed().keySet(),
                    noMetadata);
            ends.completed().keySet().forEach(id -> unsettled.put(id, Set.of()));
        }
        Set<String> settled = Sets.difference(ids, unsettled.keySet());
        settled.forEach(doubts::settled);
        Maps.filterKeys(own, settled::contains).forEach(written::remove);
        return unsettled;
    }

    /** Removes from each check the partitions in which its transaction is closed. */
    private void askLeaders(List<Check> checks) {
        Survey survey = partitions.survey(stillOpen(checks));
        closeByOffsets(checks, survey.stableOffsets());
        for (Check check : checks) {
            check.open()
                    .removeIf(partition -> survey.refused().contains(partition)
                            && !check.doubt().hasEvidenceIn(partition));
            Set<TopicPartition> inDoubt = new HashSet<>(Sets.intersection(
                    check.open(), Sets.union(survey.stableOffsets().keySet(), survey.refused())));
            for (TopicPartition partition :
                    Sets.intersection(check.open(), survey.open().keySet()).immutableCopy()) {
                Marker marker = requireNonNull(survey.open().get(partition)).stream()
                        .filter(producer ->
                                producer.producerId() == check.last().producerId())
                        .findAny()
                        .map(producer -> writeMarker(check, partition, producer))
                        .orElse(Marker.PRESENT);
                switch (marker) {
                    case PRESENT -> check.open().remove(partition);
                    case IN_DOUBT -> inDoubt.add(partition);
                    case PENDING -> {}
                }
            }
            check.doubt().remainsIn(check.open(), inDoubt);
        }
    }

    private static Set<TopicPartition> stillOpen(List<Check> checks) {
        return checks.stream().flatMap(check -> check.open().stream()).collect(Collectors.toSet());
    }

    /** Applies the rule of {@link Doubts} to the partitions that show only their last stable offsets. */
    private void closeByOffsets(List<Check> checks, Map<TopicPartition, Long> stableOffsets) {
        Set<TopicPartition> newlyInDoubt = checks.stream()
                .flatMap(check ->
                        check.open().stream().filter(stableOffsets::containsKey).filter(check.doubt()::needsEndOffset))
                .collect(Collectors.toCollection(HashSet::new));
        Map<TopicPartition, Long> endOffsets = leaders.latestOffsets(newlyInDoubt, IsolationLevel.READ_UNCOMMITTED)
                .results();
        checks.forEach(check -> check.doubt().measured(endOffsets));
        Map<TopicPartition, Long> latest = stableOffsets;
        long endMs = clock.monotonicMs() + DOUBT_WAIT_MS;
        for (long pauseMs = FIRST_PAUSE_MS; ; pauseMs *= 2) {
            for (Check check : checks) {
                check.closeAt(latest);
            }
            newlyInDoubt.retainAll(stillOpen(checks));
            if (newlyInDoubt.isEmpty() || clock.monotonicMs() + pauseMs >= endMs) {
                return;
            }
            Pause.forMs(pauseMs);
            latest = leaders.latestOffsets(newlyInDoubt, IsolationLevel.READ_COMMITTED)
                    .results();
        }
    }

    /** Aborts the open transactions of the ids, and waits briefly for the coordinators. */
    private Ends awaitEnds(Set<String> ids, Duration timeout, Map<String, TransactionTargets> own) {
        Map<String, Set<TopicPartition>> aborted = new HashMap<>();
        Map<String, Set<TopicPartition>> unsettled = new HashMap<>();
        Map<String, TransactionDescription> ended = new HashMap<>();
        Set<String> pending = Set.copyOf(ids);
        long endMs = clock.monotonicMs() + COMPLETION_WAIT_MS;
        for (long pauseMs = FIRST_PAUSE_MS; !pending.isEmpty() && clock.monotonicMs() < endMs; pauseMs *= 2) {
            Pause.forMs(pauseMs); // also at first: the markers of a commit follow its response
            unsettled.keySet().removeAll(pending);
            Map<String, TransactionDescription> described = describe(pending, timeout, unsettled);
            boolean hadAborted = !aborted.isEmpty();
            Set<String> ongoing = new HashSet<>();
            described.forEach((id, answer) -> {
                TransactionDescription last = doubts.newest(id, answer);
                TransactionTargets known = own.get(id);
                switch (last.state()) {
                    case ONGOING -> {
                        if (known != null && known.hasEnded() && !known.isStable()) {
                            // A stale answer would let us reuse the id, or erase an outcome that a marker needs.
                            unsettled.put(id, Set.of());
                        } else if (known == null || known.isAbandoned()) {
                            ongoing.add(id);
                            aborted.put(id, last.topicPartitions());
                            unsettled.put(id, last.topicPartitions());
                        } // Otherwise this is the transaction of a successor, which has settled the id.
                    }
                    case COMPLETE_COMMIT, COMPLETE_ABORT, EMPTY -> ended.put(id, last);
                    default -> unsettled.put(id, last.topicPartitions());
                }
            });
            if (!ongoing.isEmpty()) {
                abort(ongoing, unsettled);
                if (!hadAborted) { // its markers get the full wait
                    endMs = clock.monotonicMs() + COMPLETION_WAIT_MS;
                }
            }
            pending = Sets.intersection(described.keySet(), unsettled.keySet()).immutableCopy();
        }
        return new Ends(ended, aborted, unsettled);
    }

    private Map<String, TransactionDescription> describe(
            Set<String> ids, Duration timeout, Map<String, Set<TopicPartition>> unanswered) {
        var options = new DescribeTransactionsOptions().timeoutMs(Ints.saturatedCast(timeout.toMillis()));
        var described =
                requests.awaitAll(ids, asked -> requests.admin().describeTransactions(asked, options)::description);
        Map<String, TransactionDescription> found = new HashMap<>();
        for (String id : ids) {
            try {
                KafkaFailures.awaitTransaction(described, id).ifPresent(last -> found.put(id, last));
                isSupported = true;
            } catch (AuthenticationException notAsked) {
                throw notAsked;
            } catch (ApiException failure) {
                LOG.trace("the last transaction of {} is not known", id, failure);
                boolean isDenied =
                        failure instanceof TransactionalIdAuthorizationException; // the producer will report it
                if (failure instanceof RetriableException || (isDenied ? doubts.isAwaited(id) : hasDescribed)) {
                    unanswered.put(id, Set.of());
                } else {
                    isSupported = isDenied;
                }
            }
        }
        if (!found.isEmpty()) {
            hasDescribed = true;
        }
        return found;
    }

    /**
     * Aborts by a fence, because a producer's own abort would wait for its records, which may be waiting for a partition.
     *
     * <p>The coordinator aborts at the first request, and asks the client to try again. That second request would erase the outcome,
     * which a skipped marker needs. So each id has a call with a single attempt, which normally fails.
     */
    private void abort(Set<String> ids, Map<String, Set<TopicPartition>> unsettled) {
        Admin admin;
        try {
            admin = singleAttempts.get();
        } catch (RetriableException noClient) {
            LOG.debug("the open transactions of {} cannot be aborted yet", ids, noClient);
            return;
        }
        var options = new FenceProducersOptions().timeoutMs(requests.timeoutMs());
        Maps.toMap(ids, id -> admin.fenceProducers(Set.of(id), options).all()).forEach((id, fenced) -> {
            try {
                await(fenced);
            } catch (AuthorizationException refused) { // the producer will report it
                LOG.debug("the open transaction of {} may not be aborted", id, refused);
                unsettled.remove(id);
            } catch (ApiException failure) { // the coordinator's state shows what has become of it
                LOG.trace("the fence of {} has not completed", id, failure);
            }
        });
    }

    /** Writes the marker that an open transaction lacks, if its outcome is proven and this client can. */
    private Marker writeMarker(Check check, TopicPartition partition, ProducerState producer) {
        Open open = check.wasAbortedByFence(producer)
                ? new Open(check.id(), partition, producer, State.ABORTED)
                : repair.judge(check.id(), check.last(), partition, producer);
        if (open.state() == State.FORGOTTEN) {
            report(open.explain());
        }
        if (!open.hasOutcome() || denied.getIfPresent(partition) != null) {
            return Marker.IN_DOUBT;
        }
        return switch (repair.tryEnd(open, this::report)) {
            case WRITTEN -> Marker.PRESENT;
            case UNANSWERED -> Marker.PENDING;
            case FAILED -> Marker.IN_DOUBT;
            case REFUSED -> {
                denied.put(partition, true);
                yield Marker.IN_DOUBT;
            }
        };
    }

    private void report(String message) {
        if (reported.asMap().putIfAbsent(message, true) == null) {
            LOG.error(message);
        }
    }

    /** The marker of a complete transaction in one partition. */
    private enum Marker {
        PRESENT,
        /** A broker has not responded. A later check may find or write it. */
        PENDING,
        /** It may be missing, and this client cannot write it. */
        IN_DOUBT
    }

    /**
     * The check of one complete transaction.
     *
     * @param isOwnAbort whether a writer of this client has begun the id's last transaction, and never asked for its commit
     * @param open the partitions in which it is not yet shown to be closed; shrinks during the check
     */
    private record Check(
            String id, TransactionDescription last, boolean isOwnAbort, Doubt doubt, Set<TopicPartition> open) {
        /** Returns whether the coordinator has ended this writer's own transaction by a new epoch, as in any transaction version. */
        boolean wasAbortedByFence(ProducerState producer) {
            return isOwnAbort
                    && last.state() == TransactionState.COMPLETE_ABORT
                    && last.producerEpoch() == producer.producerEpoch() + 1;
        }

        void closeAt(Map<TopicPartition, Long> stableOffsets) {
            stableOffsets.forEach((partition, offset) -> {
                if (doubt.isClosedAt(partition, offset)) {
                    open.remove(partition);
                }
            });
        }
    }

    /**
     * What the coordinators say about the last transactions of some ids.
     *
     * @param aborted the partitions of those that were open, and had to be aborted
     * @param waiting the partitions for which a coordinator still waits; none if it has not responded
     */
    private record Ends(
            Map<String, TransactionDescription> completed,
            Map<String, Set<TopicPartition>> aborted,
            Map<String, Set<TopicPartition>> waiting) {}
}
