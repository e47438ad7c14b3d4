package io.streamwright.log.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * A read-committed reader of manually assigned partitions.
 *
 * <p>Confined to the thread that opened it, except for {@link #wakeup()}.
 */
public interface LogReader extends AutoCloseable {

    /**
     * Replaces the assignment. Retained partitions keep their positions; new ones must be positioned with {@link
     * #seek}, or paused, before the next poll.
     */
    void assign(Collection<TopicPartition> partitions);

    /** Returns the assigned partitions. */
    Set<TopicPartition> assignment();

    /**
     * Sets the next offset to read, and discards the partition's prefetched records.
     *
     * @throws IllegalStateException if the partition is not assigned
     */
    void seek(TopicPartition partition, long offset);

    /** Returns the next offset to read, after any transaction markers and aborted records already skipped. */
    long position(TopicPartition partition);

    /** Stops returning records of these partitions, without losing their position. */
    void pause(Collection<TopicPartition> partitions);

    /** Resumes returning records of these partitions after {@link #pause}. */
    void resume(Collection<TopicPartition> partitions);

    /**
     * Returns committed records, in offset order within each partition. Blocks until data is available, {@link
     * #wakeup()} is called or the timeout expires.
     *
     * <p>Transaction markers and aborted records are skipped. A partition whose position advanced only over these is
     * returned with an empty list.
     *
     * @param timeout how long to wait for data; zero does not wait
     * @throws org.apache.kafka.clients.consumer.OffsetOutOfRangeException if a position is outside the log
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if a partition was deleted
     * @throws org.apache.kafka.common.errors.InterruptException if the thread is interrupted before or during the call,
     *     even if data is available; positions are unchanged, and later calls also throw until the interrupt status is
     *     cleared
     */
    List<FetchedRecords> poll(Duration timeout);

    /** Returns the distance from the position to the latest known last stable offset; empty if not known yet. */
    OptionalLong lag(TopicPartition partition);

    /** Makes the current or next {@link #poll} return at once. Thread-safe. */
    void wakeup();

    @Override
    void close();
}
