package io.streamwright.log;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * What a log offers so that one transaction can carry the commits of many tasks. A task then buffers its records, and
 * another thread writes them later.
 *
 * <p>Thread-safe.
 */
public interface GroupCommitSupport {
    /** Opens a transactional producer, as {@link LogClient#openWriter} does. */
    Writer openSharedWriter(WriterOptions options);

    /**
     * Returns a check that rejects the records that a writer would reject in this partition. It is valid for one
     * transaction.
     *
     * @throws org.apache.kafka.common.errors.UnknownTopicOrPartitionException if the partition does not exist
     */
    RecordCheck recordCheck(TopicPartition partition);

    /**
     * Fences the producers of these transactional ids and aborts their open transactions. Ids that the log does not
     * know are skipped.
     */
    void fence(Set<String> transactionalIds, Duration transactionTimeout);

    /** Returns the {@link GroupMembership#instanceId} of each static member of a group. */
    Set<String> instanceIds(String groupId);

    /** Checks the records for one partition without writing them. */
    interface RecordCheck {
        /** Throws what {@link TransactionalWriter#append} throws for a record that it rejects. */
        void check(long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers);
    }

    /** A writer that reports the progress of its transaction before the commit. */
    interface Writer extends TransactionalWriter {
        /**
         * Sends the records and offsets of the open transaction. The future completes when the log has acknowledged all
         * of them, and fails if the transaction cannot commit.
         */
        CompletableFuture<?> flush();

        /** Returns the number of records that await an acknowledgement, for each partition that has any. */
        Map<TopicPartition, Long> unacknowledged();
    }
}
