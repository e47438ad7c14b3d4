package io.streamwright.log.client;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Writes records and offsets in transactions, under one transactional id.
 *
 * <p>Call {@link #begin}, then {@link #append} and {@link #addOffsets} any number of times, then {@link #commit} or
 * {@link #abort}. Writes are asynchronous: a failure may surface in a later call, at the latest in the commit. After a
 * call throws, the transaction can only be aborted, unless the exception is documented to leave it unaffected.
 *
 * <p>For use by one thread at a time. Futures complete on a thread of the log, so callbacks should only post a message
 * to the owning thread.
 */
public interface TransactionalWriter extends AutoCloseable {

    /** Returns the transactional id. */
    String transactionalId();

    /**
     * Begins a transaction; local, nothing is sent before the first record or offset.
     *
     * @throws IllegalStateException if one is open
     */
    void begin();

    /**
     * Appends a record to the open transaction.
     *
     * @param partition the destination
     * @param timestamp milliseconds since the epoch, not negative
     * @param key serialized key; null for none
     * @param value serialized value; null for a tombstone
     * @param headers the headers in order; retained, not copied
     * @throws org.apache.kafka.common.errors.RecordTooLargeException if the record exceeds the topic's limit; the
     *     transaction is unaffected
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if the partition does not exist; the
     *     transaction is unaffected
     * @throws RecordRejectedException if the topic rejects the record, for example for lacking a key; the transaction
     *     is unaffected
     * @throws org.apache.kafka.common.KafkaException if an earlier call failed; the transaction must be aborted
     */
    void append(
            TopicPartition partition, long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers);

    /**
     * Adds consumed offsets to the open transaction, fenced by the group's generation (KIP-447).
     *
     * @param offsets the next offset to consume, with metadata, by partition
     * @param membership the consuming group member
     * @throws org.apache.kafka.common.errors.OffsetMetadataTooLarge if the metadata exceeds the log's limit; the
     *     transaction must be aborted
     * @throws org.apache.kafka.common.KafkaException if this or an earlier call failed; the transaction must be aborted
     */
    void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership);

    /**
     * Sends the records and offsets of the open transaction. Once the future has completed, the offsets are {@linkplain
     * LogAdmin#committedOffsets unstable} until the transaction ends. It fails if the transaction cannot commit. A
     * writer that no tasks can share may leave everything to the commit.
     */
    CompletableFuture<?> flush();

    /** Returns the number of records that await an acknowledgement, for each partition that has any. */
    Map<TopicPartition, Long> unacknowledged();

    /** Returns the longest time for which a broker has lately delayed this writer because of a quota; 0 if none has. */
    long throttleTimeMs();

    /**
     * Commits the open transaction. The future completes when the commit is durable and, depending on {@link
     * WriterOptions#completion}, visible. An empty transaction completes immediately and writes nothing.
     *
     * <p>If the future fails with a {@link org.apache.kafka.common.errors.TimeoutException}, the outcome is unknown:
     * reopen the transactional id to resolve the transaction, then check the committed offsets.
     *
     * <p>If the request cannot be sent (the thread is interrupted or the log is closed), the future fails instead of
     * this method throwing. This call has then committed nothing; call {@link #abort} next.
     *
     * @throws IllegalStateException if no transaction is open, or a commit or abort is in flight
     */
    CompletableFuture<CommitResult> commit();

    /**
     * Aborts the open transaction. The future completes when the abort is durable. Has no effect if no transaction was
     * begun since the last abort or empty commit.
     *
     * <p>Call it before the commit, or after the commit's future has failed. Between a successful commit and the next
     * {@link #begin}, the future fails with an {@link IllegalStateException}, even if the commit's result was never
     * checked. After a commit that took effect but whose response was lost, it fails with a {@link
     * org.apache.kafka.common.errors.ProducerFencedException} or a subclass: reopen the transactional id.
     *
     * <p>After any other failure the transaction is still open: retry, or close the writer.
     *
     * @throws IllegalStateException if a commit or abort is in flight
     */
    CompletableFuture<@Nullable Void> abort();

    /** Closes the writer without waiting. A transaction stays open until it times out or the id is reopened. */
    @Override
    void close();
}
