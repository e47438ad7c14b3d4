package io.streamwright.runtime.group;

import io.streamwright.assign.Subscription;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.Peers;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Clock;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.runtime.group.Heartbeat.Status;
import io.streamwright.runtime.status.StatusBoard;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the tasks of a failed instance sooner than its session would expire, which brokers do not allow below 6 s.
 *
 * <p>While the group has several instances, each writes {@link Heartbeat}s to all partitions of a topic, whose leaders are
 * usually different brokers. It removes the peers that its {@link FailureDetector} names, and withdraws when its {@link
 * Reachability} says so. To the tasks both look like an expired session: the group's generation fences their commits. A
 * wrong decision therefore costs only rebalances, and without heartbeats the session timeout still applies.
 *
 * <p>Confined to its thread, which blocks only while it sends no heartbeats. Responses reach it through a queue.
 */
public final class Failover implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

    private static final int PARTITIONS = 3;
    private static final Map<String, String> TOPIC_SETTINGS = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG,
            TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG,
            Long.toString(Duration.ofHours(1).toMillis()),
            TopicConfig.SEGMENT_BYTES_CONFIG,
            Integer.toString(50 << 20),
            TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG,
            "LogAppendTime");

    private static final long MIN_TIMEOUT_MS = 3 * Heartbeat.INTERVAL_MS;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long RETRY_MS = 1_000;

    /** The pause after a refusal, and the silence of a partition after which the topic is looked up again. */
    private static final long RECONNECT_MS = 60_000;

    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final GroupMembership membership;
    private final Peers peers;
    private final TopicCreation creation;
    private final long timeoutMs;
    private final Runnable onRemoval;
    private final StatusBoard board;
    private final Clock clock;
    private final String instanceId;
    private final String topic;
    private final FailureDetector detector;
    private final Reachability reachability;

    /** Bounded by the requests in flight. */
    private final Queue<Runnable> responses = new ConcurrentLinkedQueue<>();

    private final Set<String> removing = new HashSet<>();

    /** When each partition last had a record. A deleted topic can return with fewer partitions. */
    private final Map<Integer, Long> heardMs = new HashMap<>();

    private Peers.@Nullable Channel channel;
    private int checkedGeneration = UNKNOWN;
    private boolean hasPeers;
    private boolean isSuspended;
    private boolean hasWarned;
    private long connectDueMs = AT_ONCE;
    private long probeDueMs = AT_ONCE;
    private long sentMs = AT_ONCE;

    /**
     * Creates the loop of a static member.
     *
     * @param timeoutMs the silence after which the peers remove this instance
     * @param onRemoval called when this instance has removed a peer
     */
    public Failover(
            GroupMembership membership,
            Peers peers,
            TopicCreation creation,
            long timeoutMs,
            Runnable onRemoval,
            StatusBoard board,
            Clock clock) {
        this.membership = membership;
        this.peers = peers;
        this.creation = creation;
        this.timeoutMs = Math.max(MIN_TIMEOUT_MS, timeoutMs);
        this.onRemoval = onRemoval;
        this.board = board;
        this.clock = clock;
        this.instanceId = membership.instanceId().orElseThrow();
        this.topic = membership.groupId() + Subscription.HEARTBEAT_TOPIC_SUFFIX;
        this.detector = new FailureDetector(instanceId);
        this.reachability = new Reachability(clock.monotonicMs());
    }

    /** Returns the topic of an application's heartbeats. */
    public static TopicSpec topicOf(String applicationId) {
        return new TopicSpec(applicationId + Subscription.HEARTBEAT_TOPIC_SUFFIX, PARTITIONS, TOPIC_SETTINGS);
    }

    @Override
    public long step(long nowMs) {
        for (Runnable response = responses.poll(); response != null; response = responses.poll()) {
            response.run();
        }
        try {
            checkOwnReach(nowMs);
            lookForPeers();
            if (!hasPeers && !detector.hasWithdrawnPeer(nowMs)) {
                disconnect();
                connectDueMs = AT_ONCE;
            } else if (nowMs >= connectDueMs) {
                disconnect();
                creation.firstAccepted(topicOf(membership.groupId()), true, spec -> channel = peers.connect(spec));
                connectDueMs = clock.monotonicMs() + RECONNECT_MS;
            }
            if (channel != null && !isSuspended) {
                exchangeHeartbeats(channel);
                detector.failed(clock.monotonicMs()).forEach(this::remove);
                probeBrokers(nowMs);
                suspendIfThrottled(channel, nowMs);
                return nowMs + POLL.toMillis();
            }
        } catch (RuntimeException failure) {
            disconnect();
            report(failure);
            connectDueMs = clock.monotonicMs() + (failure instanceof RetriableException ? RETRY_MS : RECONNECT_MS);
        }
        return nowMs + Heartbeat.INTERVAL_MS;
    }

    private void checkOwnReach(long nowMs) {
        boolean wasOut = reachability.status() == Status.WITHDRAWN;
        reachability.update(channel != null && board.waitsForLog(nowMs), detector.alive(nowMs), nowMs);
        boolean isOut = reachability.status() == Status.WITHDRAWN;
        board.withdrawn(isOut);
        if (isOut && !wasOut) {
            LOG.warn(
                    "failover: this instance leaves its tasks to the others of group {}, because it cannot reach brokers {}"
                            + " and they can. It rejoins by itself; check its network",
                    membership.groupId(),
                    reachability.unreached());
            peers.withdraw();
        } else if (wasOut && !isOut) {
            LOG.info("this instance rejoins group {}: no other reaches more brokers", membership.groupId());
            peers.rejoin();
        }
    }

    private void lookForPeers() {
        int generation = membership.generation();
        if (generation != checkedGeneration) {
            CompletableFuture<Boolean> request = peers.exist();
            checkedGeneration = generation;
            onResponse(
                    request,
                    exist -> hasPeers = generation == checkedGeneration ? exist : hasPeers,
                    () -> checkedGeneration = UNKNOWN);
        }
    }

    private void exchangeHeartbeats(Peers.Channel open) {
        if (clock.monotonicMs() >= detector.nextHeartbeatMs(sentMs)) {
            send(open, reachability.status());
        }
        for (Peers.Message message : open.poll(POLL)) {
            long nowMs = clock.monotonicMs();
            heardMs.put(message.partition(), nowMs);
            connectDueMs = Collections.min(heardMs.values()) + RECONNECT_MS;
            Heartbeat.parse(message.value())
                    .ifPresent(heartbeat -> detector.received(message.partition(), heartbeat, nowMs));
        }
    }

    /**
     * A broker answers every fetch without records while a quota is exceeded, so heartbeats could starve the tasks of input. The
     * channel stays open until it is replaced, because the last message is delayed too.
     */
    private void suspendIfThrottled(Peers.Channel open, long nowMs) {
        if (open.throttleTimeMs() >= Heartbeat.INTERVAL_MS
                && reachability.status() != Status.WITHDRAWN
                && !detector.hasWithdrawnPeer(nowMs)) {
            LOG.warn(
                    "failover is off for {} s, because brokers throttle this instance. The session timeout applies",
                    RECONNECT_MS / 1_000);
            send(open, Status.SIGNED_OFF);
            isSuspended = true;
            connectDueMs = nowMs + RECONNECT_MS;
        }
    }

    private void send(Peers.Channel open, Status status) {
        sentMs = Math.max(clock.monotonicMs(), sentMs + 1);
        open.send(new Heartbeat(instanceId, membership.memberId(), sentMs, timeoutMs, status, reachability.reached())
                .toBytes());
    }

    private void remove(Heartbeat last) {
        if (removing.add(last.memberId())) {
            onResponse(
                    peers.remove(last.instanceId(), last.memberId()),
                    byThisInstance -> removed(last, byThisInstance),
                    () -> removing.remove(last.memberId()));
        }
    }

    private void removed(Heartbeat last, boolean byThisInstance) {
        removing.remove(last.memberId());
        detector.removed(last, clock.monotonicMs());
        if (byThisInstance) {
            onRemoval.run();
            LOG.warn(
                    "failover: instance {} was removed from group {}, because {}",
                    last.instanceId(),
                    membership.groupId(),
                    last.status() == Status.WITHDRAWN
                            ? "it cannot reach all brokers"
                            : "it was silent for failover.timeout.ms=" + last.timeoutMs()
                                    + ". Raise that if it had only paused");
        }
    }

    private void probeBrokers(long nowMs) {
        if (reachability.needsProbes() && nowMs >= probeDueMs) {
            probeDueMs = nowMs + Reachability.PROBE_INTERVAL_MS;
            onResponse(peers.probeBrokers(), this::awaitBrokers, () -> {});
        }
    }

    private void awaitBrokers(Map<Integer, CompletableFuture<?>> probes) {
        reachability.listed(probes.keySet());
        probes.forEach((broker, probe) ->
                onResponse(probe, _ -> reachability.responded(broker, clock.monotonicMs()), () -> {}));
    }

    /** A failure needs no warning: the request is repeated while it matters, and the member itself reports a missing ACL. */
    private <T> void onResponse(CompletableFuture<T> request, Consumer<T> onResult, Runnable onFailure) {
        var _ = request.whenComplete((result, failure) -> {
            if (failure == null) {
                responses.add(() -> onResult.accept(result));
            } else {
                LOG.debug("a request for the failover in group {} has failed", membership.groupId(), failure);
                responses.add(onFailure);
            }
        });
    }

    private void report(RuntimeException failure) {
        if (hasWarned || failure instanceof RetriableException) {
            LOG.debug("topic {} cannot be used yet", topic, failure);
            return;
        }
        hasWarned = true;
        LOG.warn(
                "the tasks of a failed instance move only after its session timeout, because topic {} cannot be used: {}."
                        + " Grant CREATE, READ and WRITE on it, or create it with {} partitions. failover.timeout.ms=0 turns"
                        + " this warning off",
                topic,
                failure.toString(),
                PARTITIONS);
    }

    private void disconnect() {
        Peers.Channel open = channel;
        channel = null;
        isSuspended = false;
        heardMs.clear();
        if (open != null) {
            try (open) {
                send(open, Status.SIGNED_OFF);
            } catch (RuntimeException failure) {
                LOG.info(
                        "this instance could not sign off in topic {}, and may be removed: {}",
                        topic,
                        failure.toString());
            }
        }
    }

    @Override
    public void reset(RuntimeException cause) {
        disconnect();
    }
}
