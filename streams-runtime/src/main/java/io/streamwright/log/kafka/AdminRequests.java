package io.streamwright.log.kafka;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.streamwright.loop.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the read-only admin requests that a commit or a task's opening depends on.
 *
 * <p>An admin client that has chosen a dead broker for a request can keep waiting for that broker after the cluster has
 * replaced it. A short timeout would end that wait, but also fail on brokers that are only distant or busy. So a request gets
 * the configured time, and <b>is sent again if the list of brokers changes while it waits.</b> Prompt responses cost no
 * further request.
 *
 * <p>The admin client sends one request at a time to each broker, and its timeouts include the wait in that queue. So the limits
 * grow with the time that recent responses have taken, as under a quota.
 *
 * <p>Thread-safe: one lock, which is not held while waiting.
 */
final class AdminRequests {
    private static final long MIN_LATE_MS = 250;
    private static final int MARGIN = 3;

    private final Admin admin;
    private final int requestTimeoutMs;
    private final LongSupplier roundTripMs;
    private final Clock clock;

    private @Nullable KafkaFuture<Collection<Node>> listing;
    private Set<Node> brokers = Set.of();
    private int changes;
    private long listedMs;

    /** The time of the slowest recent success. It halves with each faster one. */
    private long responseMs;

    AdminRequests(Admin admin, int requestTimeoutMs, Clock clock) {
        this(admin, requestTimeoutMs, () -> 0, clock);
    }

    AdminRequests(Admin admin, int requestTimeoutMs, LongSupplier roundTripMs, Clock clock) {
        this.admin = admin;
        this.roundTripMs = roundTripMs;
        this.requestTimeoutMs = requestTimeoutMs;
        this.clock = clock;
    }

    Admin admin() {
        return admin;
    }

    /** Returns the time after which a broker or partition counts as unavailable: {@code request.timeout.ms}, and the queue. */
    synchronized int timeoutMs() {
        return Ints.saturatedCast(requestTimeoutMs + MARGIN * responseMs);
    }

    /** Returns the time that the distance adds to a call: a round trip each for the queue, a lookup and the request. */
    long travelMs() {
        return Math.min(requestTimeoutMs, MARGIN * roundTripMs.getAsLong());
    }

    private synchronized long lateAfterMs() {
        return Math.max(MIN_LATE_MS + travelMs(), MARGIN * responseMs);
    }

    private synchronized void respondedAfter(long waitedMs) {
        responseMs = Math.max(Math.min(waitedMs, requestTimeoutMs), responseMs / 2);
    }

    /** Returns the result of a request, or throws its unwrapped failure. */
    <V> V await(Supplier<KafkaFuture<V>> request) {
        return KafkaFailures.await(awaitAll(Set.of(request), _ -> Supplier::get), request);
    }

    /** Returns a completed future for each key. */
    <K, V> Map<K, KafkaFuture<V>> awaitAll(Set<K> keys, Request<K, V> request) {
        return awaitAll(keys, request, _ -> Set.of());
    }

    /**
     * Returns a completed future for each key, except those that were given up.
     *
     * @param hopeless selects the keys to give up, among those whose response is late
     */
    <K, V> Map<K, KafkaFuture<V>> awaitAll(Set<K> keys, Request<K, V> request, UnaryOperator<Set<K>> hopeless) {
        long startMs = clock.monotonicMs();
        int seenChanges = changes();
        Map<K, KafkaFuture<V>> responses = new HashMap<>(send(keys, request));
        Set<K> late =
                Maps.filterValues(responses, response -> !response.isDone()).keySet();
        for (boolean isFirst = true; !completeSoon(responses.values()); isFirst = false) {
            listBrokers();
            boolean hasChanged = changes() != seenChanges;
            if (isFirst || hasChanged) {
                responses.keySet().removeAll(hopeless.apply(snapshot(late)));
            }
            if (hasChanged) {
                seenChanges = changes();
                startMs = clock.monotonicMs();
                responses.putAll(send(snapshot(late), request));
            }
        }
        if (!keys.isEmpty()
                && responses.size() == keys.size()
                && responses.values().stream().noneMatch(KafkaFuture::isCompletedExceptionally)) {
            respondedAfter(clock.monotonicMs() - startMs);
        }
        return responses;
    }

    /** Copies in one pass, because responses arrive meanwhile. */
    private static <K> Set<K> snapshot(Set<K> view) {
        return Sets.newHashSet(view.iterator());
    }

    private static <K, V> Map<K, KafkaFuture<V>> send(Set<K> keys, Request<K, V> request) {
        return keys.isEmpty() ? Map.of() : Maps.toMap(keys, request.send(keys)::apply);
    }

    private boolean completeSoon(Collection<? extends KafkaFuture<?>> responses) {
        try {
            KafkaFuture.allOf(responses.toArray(KafkaFuture<?>[]::new)).get(lateAfterMs(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException reportedByKey) {
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (InterruptedException interrupt) {
            throw KafkaFailures.of(interrupt);
        }
    }

    private synchronized int changes() {
        return changes;
    }

    /** Shares one listing among all waiting threads, so that a queue of late requests does not multiply them. */
    private synchronized void listBrokers() {
        if (listing == null || (listing.isDone() && clock.monotonicMs() - listedMs >= lateAfterMs())) {
            listedMs = clock.monotonicMs();
            listing = admin.describeCluster(new DescribeClusterOptions().timeoutMs(timeoutMs()))
                    .nodes()
                    .thenApply(this::listed);
        }
    }

    private synchronized Collection<Node> listed(Collection<Node> nodes) {
        Set<Node> current = Set.copyOf(nodes);
        if (!current.equals(brokers)) {
            brokers = current;
            changes++;
        }
        return nodes;
    }

    /** One call of the admin client about several keys, such as partitions. */
    interface Request<K, V> {
        /** Makes the call, and returns the future of each key. */
        Function<K, KafkaFuture<V>> send(Set<K> keys);
    }
}
