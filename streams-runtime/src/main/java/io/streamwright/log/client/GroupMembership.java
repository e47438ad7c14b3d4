package io.streamwright.log.client;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A membership in a consumer group, used to fence offset commits (KIP-447). Thread-safe. */
public interface GroupMembership extends AutoCloseable {

    /** Returns the group id. */
    String groupId();

    /** Returns the member's id, unique within the group. */
    String memberId();

    /** Returns the latest generation that this member joined; offset commits from older ones are rejected. */
    int generation();

    /**
     * Returns the generation since which this member has taken part in every rebalance. While it stays the same, no
     * other member has been given this member's work. It changes before {@link #generation} does.
     */
    int memberSince();

    /** Returns the identity that a static member keeps across restarts (KIP-345); empty for a dynamic member. */
    Optional<String> instanceId();

    /** Returns the means to watch the other members; empty for a dynamic member, and if the log allows only one. */
    Optional<Peers> peers();

    /**
     * Requests a rebalance of the group. It runs asynchronously on Kafka, and within this call on the embedded log,
     * whose groups have one member. Has no effect after the member has left.
     */
    void requestRound();

    /**
     * Keeps this member from joining a rebalance for a short time, so that the generation stays the same until offsets have
     * been sent. This only saves aborts: the coordinator still checks the generation.
     *
     * @return the action that ends the delay, which may be run repeatedly; empty if the member has joined a rebalance,
     *     so that the generation can change at any moment
     */
    Optional<Runnable> delayRebalance();

    /**
     * Confirms that this member is still in the group. Call it before initializing a producer for a task's
     * transactional id, so that an expelled member cannot fence the instance that now runs the task, and
     * before reporting a task's failure, which that instance may have caused. May block.
     *
     * @param usedGeneration the generation in which the caller last used the transactional id
     * @throws org.apache.kafka.common.errors.TimeoutException if the group has not confirmed the member; retry
     */
    void confirm(int usedGeneration);

    /**
     * Confirms that stable offsets, which were read for partitions of this member, are the group's latest. Nothing may be
     * committing them. May block.
     *
     * @param read has no entry for a partition without an offset
     * @throws org.apache.kafka.common.errors.RetriableException if they may be older; read them again
     */
    void confirmOffsets(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read);

    /**
     * Closes the membership without leaving the group, so that a member with the same static identity can resume it
     * within the session timeout. On a log without static membership, this leaves the group.
     */
    void suspend();

    /** Leaves the group. Has no effect if the member has already left or was fenced. */
    @Override
    void close();
}
