package io.streamwright.log.kafka;

import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until ended transactions are visible: a broker responds once the outcome is decided, and writes the markers
 * afterwards. A failed wait is only logged, because it does not change the outcome.
 *
 * <p>Thread-safe.
 */
final class TransactionEnds {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionEnds.class);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration LIMIT_AT_CLOSE = Duration.ofSeconds(2);
    private static final long MAX_PAUSE_MS = 20;

    private final AdminRequests requests;
    private final Clock clock;
    private final MissingMarkers missingMarkers;

    /**
     * The transactional ids whose last commit may not be visible to readers yet. Each value is a unique token, so that
     * a finished wait does not remove a later commit.
     */
    private final Map<String, TransactionTargets> deferred = new ConcurrentHashMap<>();

    TransactionEnds(AdminRequests requests, Supplier<Admin> singleAttempts, Clock clock) {
        this.requests = requests;
        this.clock = clock;
        this.missingMarkers = new MissingMarkers(requests, singleAttempts, clock);
    }

    /**
     * Waits until brokers have written the end markers of the transactional id's last transaction. A failure or timeout
     * is only logged.
     */
    void awaitVisible(String transactionalId, TransactionTargets last) {
        await(Map.of(transactionalId, last), LIMIT, _ -> true);
    }

    /** Returns the repair of transactions that brokers left incomplete. */
    MissingMarkers missingMarkers() {
        return missingMarkers;
    }

    /**
     * Records that the transactional id's last commit may not be visible to readers yet, so that {@link
     * #awaitDeferred} waits for its end markers. Does not block.
     */
    void defer(String transactionalId, TransactionTargets last) {
        deferred.put(transactionalId, last);
    }

    /**
     * Settles ids, as {@link GroupCommitSupport#settle} does. Lookups of offsets no longer wait for a transaction that is
     * visible, or whose writer has given up waiting for an unavailable partition.
     */
    Map<String, Set<TopicPartition>> settle(Set<String> transactionalIds, WriterOptions like, String groupId) {
        try {
            return missingMarkers.settle(transactionalIds, like, Optional.of(groupId));
        } finally {
            transactionalIds.stream()
                    .filter(id -> missingMarkers.isSupported() && !missingMarkers.isAwaited(id))
                    .forEach(deferred::remove);
        }
    }

    /** Settles an id if last stable offsets show that its commit is visible, and returns whether they do. */
    boolean settleByOffsets(String transactionalId, TransactionTargets last) {
        boolean isSettled = missingMarkers.settleByOffsets(transactionalId);
        if (isSettled) {
            deferred.remove(transactionalId, last);
        }
        return isSettled;
    }

    /**
     * Waits until brokers have written the end markers of the commits to these partitions that were registered with
     * {@code defer} before this call, which makes them visible to readers.
     */
    void awaitDeferred(Collection<TopicPartition> partitions) {
        Map<String, TransactionTargets> commits = new HashMap<>(deferred);
        commits.values().removeIf(last -> Collections.disjoint(last.partitions(), partitions) || last.isStable());
        awaitDeferredFor(commits, LIMIT);
    }

    /**
     * Waits for the commits registered with {@code defer} to become visible to readers, but only briefly, so that a
     * client can close while brokers are down.
     */
    void close() {
        awaitDeferredFor(Map.copyOf(deferred), LIMIT_AT_CLOSE);
    }

    private void awaitDeferredFor(Map<String, TransactionTargets> commits, Duration limit) {
        if (!commits.isEmpty() && await(commits, limit, deferred::containsKey)) {
            commits.forEach(deferred::remove); // keeps the token of a later commit
        }
    }

    private boolean await(Map<String, TransactionTargets> ended, Duration limit, Predicate<String> isAwaited) {
        Set<String> pending = new HashSet<>(ended.keySet());
        DescribeTransactionsOptions options = new DescribeTransactionsOptions().timeoutMs((int) limit.toMillis());
        long startNanos = clock.nanoTime();
        try {
            for (long pauseMs = 1;
                    clock.nanoTime() - startNanos < limit.toNanos();
                    pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
                var states = requests.awaitAll(
                        Set.copyOf(pending),
                        asked -> requests.admin().describeTransactions(asked, options)::description);
                pending.removeIf(id -> !isAwaited.test(id) || !isBeingEnded(states, id));
                if (pending.isEmpty()) {
                    return true;
                }
                Pause.forMs(pauseMs);
            }
            LOG.warn("transactions of {} are decided, but readers cannot see them yet", pending);
        } catch (RuntimeException unknown) {
            if (Refusals.isRefusal(unknown)) {
                Set<TopicPartition> written = ended.values().stream()
                        .flatMap(last -> last.partitions().stream())
                        .collect(Collectors.toSet());
                if (!missingMarkers.awaitStable(written)) {
                    LOG.debug("transactions of {} are decided, but {} are not stable yet", pending, written);
                }
                return true;
            }
            LOG.warn("transactions of {} are decided; when readers see them is not known", pending, unknown);
        }
        return false;
    }

    private static boolean isBeingEnded(
            Map<String, KafkaFuture<TransactionDescription>> states, String transactionalId) {
        return KafkaFailures.awaitTransaction(states, transactionalId)
                .map(TransactionDescription::state)
                .filter(state -> state == TransactionState.PREPARE_COMMIT || state == TransactionState.PREPARE_ABORT)
                .isPresent();
    }
}
