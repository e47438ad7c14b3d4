package io.streamwright.log.embedded.socket;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one client connection, in the process that has the embedded log's directory open. It holds at most
 * one reader and one writer.
 *
 * <p>Confined to the connection's thread, except for {@link #wakeup}.
 */
public final class Session implements AutoCloseable {
    private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(1);

    private final ServedLog log;
    private final EngineLog client;
    private final Runnable handOver;

    // Volatile: read by wakeup().
    private volatile @Nullable LogReader reader;
    private @Nullable TransactionalWriter writer;
    private boolean abortOnClose;

    /**
     * Creates the server side of one client connection.
     *
     * @param handOver closes the log so that the client's process can open it; run on {@link Request#HAND_OVER}
     */
    public Session(ServedLog log, Runnable handOver) {
        this.log = log;
        this.client = log.client(() -> {});
        this.handOver = handOver;
    }

    LogAdmin topics() {
        return client.topics();
    }

    Optional<String> clusterId() {
        return client.clusterId();
    }

    List<FetchedRecords> fetch(Fetch fetch) {
        LogReader open = reader;
        if (open == null) {
            open = client.openReader(fetch.options());
            reader = open;
        }
        if (!open.assignment().equals(fetch.positions().keySet())) {
            if (!topics().topicIds(fetch.topicIds().keySet()).equals(fetch.topicIds())) {
                throw new UnknownTopicOrPartitionException("a topic of "
                        + fetch.topicIds().keySet() + " was deleted and recreated while it was being read");
            }
            open.assign(fetch.positions().keySet());
        }
        fetch.positions().forEach(open::seek);
        return open.poll(fetch.maxWait());
    }

    /** Makes a fetch that is waiting for records return early. Any thread may call it. */
    public void wakeup() {
        LogReader open = reader;
        if (open != null) {
            open.wakeup();
        }
    }

    ProducerIdentity initProducer(WriterOptions options) {
        return log.initProducer(options);
    }

    /**
     * Reinitializes a client's producer on this connection, aborting any transaction that it left open.
     *
     * @param known the producer id with any epoch that this producer has had
     * @return the producer epoch with which its last transaction wrote; empty unless that transaction committed
     */
    OptionalLong resumeProducer(WriterOptions options, ProducerIdentity known) {
        closeWriter();
        writer = log.writer(options.transactionalId(), log.resumeProducer(options, known));
        return log.committedEpoch(options.transactionalId());
    }

    /**
     * Begins a transaction and returns its producer epoch, with which the client can look up the outcome if the commit
     * response is lost.
     */
    long begin() {
        writer().begin();
        abortOnClose = true;
        return log.currentEpoch(writer().transactionalId());
    }

    void append(byte[] chunk) {
        RecordSpool.appendChunk(chunk, writer());
    }

    void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        writer().addOffsets(offsets, membership);
    }

    CommitResult commit() {
        CompletableFuture<CommitResult> commit = writer().commit();
        try {
            return Uninterruptibles.getUninterruptibly(commit, COMMIT_TIMEOUT);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof KafkaException cause ? cause : new KafkaException(failure);
        } catch (TimeoutException late) {
            throw new org.apache.kafka.common.errors.TimeoutException(
                    "the commit did not complete within " + COMMIT_TIMEOUT.toSeconds() + " s; its outcome is unknown",
                    late);
        } finally {
            abortOnClose = commit.isCompletedExceptionally();
        }
    }

    private TransactionalWriter writer() {
        if (writer == null) {
            throw new InvalidRequestException("this connection has no producer");
        }
        return writer;
    }

    void handOver() {
        handOver.run();
    }

    /**
     * Closes this connection's reader and writer. Aborts any open transaction, so that a client that died does not
     * block read-committed readers.
     */
    @Override
    public void close() {
        LogReader open = reader;
        if (open != null) {
            open.close();
        }
        closeWriter();
        client.close();
    }

    private void closeWriter() {
        if (writer != null) {
            if (abortOnClose) {
                // If this fails, the transaction is aborted when its producer resumes, it times out or the log reopens.
                var _ = writer.abort();
            }
            writer.close();
            writer = null;
            abortOnClose = false;
        }
    }
}
