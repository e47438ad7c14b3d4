package io.streamwright.log.kafka;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Where a transaction needs end markers. {@link MissingMarkers} keeps this after the writer has closed, so it must not refer
 * to the writer, whose producer holds megabytes of buffers.
 *
 * <p>Thread-safe: the writer fills it, and any thread may close the writer or settle its id.
 */
final class TransactionTargets {
    private final Set<TopicPartition> partitions = ConcurrentHashMap.newKeySet();
    private volatile Optional<String> group = Optional.empty();
    private volatile long begunMs;
    private volatile boolean commitRequested;
    private volatile boolean ended;
    private volatile boolean abandoned;
    private volatile Supplier<Boolean> stability = () -> false;

    void begun(long nowMs) {
        begunMs = nowMs;
    }

    /** Returns a monotonic time before its first record. */
    long begunMs() {
        return begunMs;
    }

    void add(TopicPartition partition) {
        partitions.add(partition);
    }

    Set<TopicPartition> partitions() {
        return Set.copyOf(partitions);
    }

    void addOffsetsOf(String groupId) {
        group = Optional.of(groupId);
    }

    /** Returns the group whose offsets the transaction carries. */
    Optional<String> group() {
        return group;
    }

    /** Must be called before the request is sent. */
    void commitRequested() {
        commitRequested = true;
    }

    boolean isCommitRequested() {
        return commitRequested;
    }

    /** Notes that the coordinator has acknowledged its commit or abort. */
    void ended() {
        ended = true;
    }

    boolean hasEnded() {
        return ended;
    }

    void committed(Supplier<Boolean> becomesStable) {
        stability = becomesStable;
    }

    /** Returns whether it was committed, and last stable offsets have soon passed its records. May block briefly. */
    boolean isStable() {
        return stability.get();
    }

    /** Notes that the writer will neither end nor settle the transaction. */
    void abandon() {
        abandoned = true;
    }

    boolean isAbandoned() {
        return abandoned;
    }
}
