package io.streamwright.log.embedded.shared;

import com.google.common.base.Preconditions;
import io.streamwright.errors.ProducerUnusableException;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterCallOrder;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.socket.Connection;
import io.streamwright.log.embedded.socket.RecordSpool;
import io.streamwright.log.embedded.socket.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A writer that buffers a whole transaction, and sends it to the process that has the embedded log open in a blocking
 * commit. A slow client therefore blocks no reader, and the transaction can be resent if another process takes over the
 * log. A record that the log rejects fails the commit.
 *
 * <p>If the response to a commit is lost, resuming the producer ends the transaction, and the coordinator's last
 * committed epoch tells whether it committed. The {@link CommitResult} of a commit that is confirmed this way has no
 * offsets.
 *
 * <p>For use by one thread at a time.
 */
final class SpoolingWriter implements TransactionalWriter {
    private final OwnerLink link;
    private final WriterOptions options;
    private final ProducerIdentity producer;
    private final WriterCallOrder<Transaction> calls;

    private @Nullable Connection resumedOn;
    private RecordSpool records = new RecordSpool();

    SpoolingWriter(OwnerLink link, WriterOptions options, ProducerIdentity producer) {
        this.link = link;
        this.options = options;
        this.producer = producer;
        this.calls = new WriterCallOrder<>(options.transactionalId());
    }

    @Override
    public String transactionalId() {
        return options.transactionalId();
    }

    @Override
    public void begin() {
        calls.begin(Transaction::new);
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        Transaction open = writable();
        Preconditions.checkArgument(
                timestamp >= 0, "negative timestamp %s of a record for partition %s", timestamp, partition);
        try {
            records.add(partition, timestamp, key, value, headers);
        } catch (IOException cause) {
            open.failure = spoolFailure(cause);
            throw open.failure;
        }
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        writable().offsets.add(Map.entry(membership, Map.copyOf(offsets)));
    }

    private Transaction writable() {
        Transaction open = calls.current();
        if (open.failure != null) {
            throw open.failure;
        }
        return open;
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        Transaction open = calls.current();
        if (open.failure != null) {
            return CompletableFuture.failedFuture(open.failure);
        }
        if (records.isEmpty() && open.offsets.isEmpty()) {
            calls.endEmpty();
            return CompletableFuture.completedFuture(CommitResult.NOTHING_WRITTEN);
        }
        try {
            CommitResult result = link.run(
                    connection -> resume(connection, open) ? CommitResult.NOTHING_WRITTEN : send(connection, open));
            return calls.end(true, CompletableFuture.completedFuture(result), committed -> committed);
        } catch (RuntimeException failure) {
            link.close(); // the owner aborts what it has received
            open.failure = failure;
            return CompletableFuture.failedFuture(failure);
        } finally {
            discardRecords();
        }
    }

    /**
     * Reinitializes the producer if the connection is new, which aborts any transaction left open on the old one.
     * Returns whether an earlier attempt already committed {@code open}.
     */
    @SuppressWarnings("ReferenceEquality") // a connection has only its identity
    private boolean resume(Connection connection, Transaction open) {
        if (connection != resumedOn) {
            OptionalLong committedEpoch = connection.call(Request.RESUME_PRODUCER, Map.entry(options, producer));
            resumedOn = connection;
            if (!committedEpoch.equals(open.commitEpoch)) {
                open.commitEpoch = OptionalLong.empty();
            }
        }
        return open.commitEpoch.isPresent();
    }

    private CommitResult send(Connection connection, Transaction open) {
        long epoch = connection.call(Request.BEGIN, Request.None.NONE);
        try {
            records.forEachChunk(chunk -> connection.call(Request.APPEND, chunk));
        } catch (IOException cause) {
            throw spoolFailure(cause);
        }
        open.offsets.forEach(offsets -> connection.call(Request.ADD_OFFSETS, offsets));
        open.commitEpoch = OptionalLong.of(epoch);
        return connection.call(Request.COMMIT, Request.None.NONE);
    }

    private KafkaException spoolFailure(IOException cause) {
        return new KafkaException(
                "could not buffer a large transaction of " + transactionalId()
                        + " in java.io.tmpdir; free space there, or commit more often",
                cause);
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        return calls.abort(this::abort);
    }

    private CompletableFuture<@Nullable Void> abort(Transaction open) {
        try {
            if (open.commitEpoch.isPresent() && link.run(connection -> resume(connection, open))) {
                throw new ProducerUnusableException(
                        "the transaction of " + transactionalId()
                                + " was committed, although the commit reported a failure; reopen the writer",
                        open.failure);
            }
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
        discardRecords();
        calls.endEmpty();
        return CompletableFuture.completedFuture(null);
    }

    private void discardRecords() {
        records.close();
        records = new RecordSpool();
    }

    @Override
    public CompletableFuture<?> flush() {
        return CompletableFuture.completedFuture(null); // no tasks share this writer
    }

    @Override
    public Map<TopicPartition, Long> unacknowledged() {
        return Map.of();
    }

    @Override
    public long throttleTimeMs() {
        return 0;
    }

    @Override
    public void close() {
        calls.close();
        records.close();
        link.close();
    }

    private static final class Transaction {

        private final List<Map.Entry<GroupMembership, Map<TopicPartition, OffsetAndMetadata>>> offsets =
                new ArrayList<>();

        /**
         * The producer epoch under which this transaction's commit was sent, used to look up the outcome if the
         * response is lost. Empty if no commit was sent or it is known to have failed.
         */
        private OptionalLong commitEpoch = OptionalLong.empty();

        private @Nullable RuntimeException failure;
    }
}
