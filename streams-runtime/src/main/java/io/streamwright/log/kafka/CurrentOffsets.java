package io.streamwright.log.kafka;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/**
 * Tells a group's current offsets from those of a former coordinator, which goes on responding while it is cut off from its controller.
 *
 * <p><b>Rule: a read counts only if it is tied to a write that no commit of the partition has followed.</b> A former coordinator cannot write.
 *
 * <ul>
 *   <li>If this member has asked for a commit since it last joined, the read must return that commit. Otherwise the transaction was
 *       aborted, or the response is old. A rebalance decides which.
 *   <li>All other commits precede that join, which has written a generation or a static member's new id. So the coordinator of the join must
 *       return the same offsets, to the member's consumer. If that has opened a connection since, it may have turned to a former coordinator,
 *       and must join again.
 * </ul>
 *
 * <p>Thread-safe, but only the thread that polls the consumer may call {@link #serve}.
 */
final class CurrentOffsets {
    /** The consumer repeats a request for this long, and takes no part in a rebalance meanwhile. */
    private static final Duration READ_LIMIT = Duration.ofSeconds(3);

    private final Consumer<?, ?> consumer;
    private final Runnable requestRebalance;
    private final Map<TopicPartition, Commit> lastCommits = new ConcurrentHashMap<>();
    private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable ConsumerGroupMetadata> doubted = new AtomicReference<>();

    /** Owner: the thread that polls the consumer. */
    private double connectionsAtJoin;

    CurrentOffsets(Consumer<?, ?> consumer, Runnable requestRebalance) {
        this.consumer = consumer;
        this.requestRebalance = requestRebalance;
    }

    /** Call it when the coordinator has responded with the member's assignment. */
    void joined() {
        connectionsAtJoin = connections();
    }

    /** Returns how many connections the consumer has opened. */
    private double connections() {
        return consumer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("connection-creation-total"))
                .mapToDouble(metric -> ((Number) metric.getValue().metricValue()).doubleValue())
                .sum();
    }

    /** Notes the offsets of a transaction, before its commit is requested. */
    void committing(Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata member) {
        offsets.forEach((partition, offset) -> lastCommits.put(partition, new Commit(offset, member)));
    }

    /** Implements {@link io.streamwright.log.client.GroupMembership#confirmOffsets}. */
    void confirm(
            Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> read, ConsumerGroupMetadata member) {
        Set<TopicPartition> earlier = new HashSet<>();
        for (TopicPartition partition : partitions) {
            Commit last = lastCommits.get(partition);
            if (last == null || !last.member().equals(member)) {
                earlier.add(partition);
            } else if (!isSame(last.offset(), read.get(partition))) {
                if (!member.equals(doubted.getAndSet(member))) {
                    requestRebalance.run();
                }
                throw new UnstableOffsetCommitException("the offset of " + partition
                        + " is not the one that this instance has last tried to commit: a rebalance must confirm it");
            }
        }
        Map<TopicPartition, OffsetAndMetadata> ofMember = earlier.isEmpty() ? Map.of() : readAsMember(earlier);
        for (TopicPartition partition : earlier) {
            if (!isSame(ofMember.get(partition), read.get(partition))) {
                throw new UnstableOffsetCommitException("two brokers report different offsets of " + partition
                        + ": one of them is no longer the group's coordinator");
            }
        }
    }

    private static boolean isSame(@Nullable OffsetAndMetadata one, @Nullable OffsetAndMetadata other) {
        return (one == null || other == null)
                ? Objects.equals(one, other)
                : one.offset() == other.offset() && one.metadata().equals(other.metadata());
    }

    private Map<TopicPartition, OffsetAndMetadata> readAsMember(Set<TopicPartition> partitions) {
        var read = new Read(partitions, new CompletableFuture<>());
        reads.add(read);
        consumer.wakeup();
        try {
            return KafkaFailures.await(read.reply().orTimeout(READ_LIMIT.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException late) {
            throw new CoordinatorNotAvailableException(
                    "the group's coordinator has not confirmed the offsets, which it cannot during a rebalance", late);
        } finally {
            reads.remove(read);
        }
    }

    /**
     * Makes the first read that waits, and returns whether there are more.
     *
     * @throws WakeupException if the consumer was woken; the read then still waits
     */
    boolean serve() {
        Read read = reads.peek();
        if (read != null) {
            try {
                read.reply().complete(readFromCoordinatorOfJoin(read.partitions()));
            } catch (WakeupException woken) {
                throw woken;
            } catch (KafkaException failure) {
                read.reply().completeExceptionally(failure);
            }
            reads.remove(read);
        }
        return !reads.isEmpty();
    }

    private Map<TopicPartition, OffsetAndMetadata> readFromCoordinatorOfJoin(Set<TopicPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> offsets = consumer.committed(partitions, READ_LIMIT);
        if (connections() != connectionsAtJoin) {
            requestRebalance.run();
            throw new UnstableOffsetCommitException(
                    "the member may have changed its coordinator: a rebalance must confirm the offsets");
        }
        return offsets;
    }

    private record Commit(OffsetAndMetadata offset, ConsumerGroupMetadata member) {}

    private record Read(
            Set<TopicPartition> partitions, CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> reply) {}
}
