package io.streamwright.log.client;

import static java.util.Objects.requireNonNull;

import io.streamwright.ClientInstanceIds;
import io.streamwright.log.LogClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Metrics;

/**
 * A client of a log with all that the engine and the commands need. Every {@link LogClient} is one.
 *
 * <p>Every implementation throws the exceptions of Kafka's clients ({@code org.apache.kafka.common.errors}), so that
 * errors are classified the same way on every log.
 *
 * <p>Thread-safe. The objects it returns have their own threading rules.
 */
public interface EngineLog extends LogClient {

    /**
     * Returns the engine's view of a client that an application has passed in.
     *
     * @throws IllegalArgumentException if the application has implemented the client itself
     */
    static EngineLog of(LogClient client) {
        if (requireNonNull(client, "client cannot be null") instanceof EngineLog log) {
            return log;
        }
        throw new IllegalArgumentException("a LogClient must come from Logs.open, but found "
                + client.getClass().getName());
    }

    @Override
    LogAdmin topics();

    /** Opens a read-committed consumer with no partitions assigned. */
    LogReader openReader(ReaderOptions options);

    /**
     * Like {@link #openReader(ReaderOptions)}, with a hint that a log may ignore.
     *
     * @param isBounded whether the reader wants only records that exist already, so that no fetch should wait long for new ones
     */
    LogReader openReader(ReaderOptions options, boolean isBounded);

    /** Hints that bounded readers with these options may read a topic later, so that a log can connect beforehand. Does not block. */
    void prepareReader(ReaderOptions options, String topic);

    /** Returns whether brokers have recently held back records from this client's readers because of a quota. */
    boolean isThrottled();

    /**
     * Opens a transactional producer. Like {@code initTransactions()}, it fences the previous producer with the same
     * transactional id and commits or aborts its last transaction. It then waits until the outcome is visible to
     * consumers. Blocks for at most {@link WriterOptions#openTimeout()}.
     *
     * @throws org.apache.kafka.common.errors.TimeoutException if the previous transaction is still completing; only the
     *     fencing took effect, so retry
     * @throws org.apache.kafka.common.errors.InvalidTxnTimeoutException if the transaction timeout exceeds the log's
     *     maximum
     */
    TransactionalWriter openWriter(WriterOptions options);

    /**
     * Like {@link #openWriter(WriterOptions)}, for an id under which another process may have written more than the topics of {@link
     * WriterOptions#load()}. Kafka can skip a marker of that process's last transaction, and only the places named here are checked for it.
     *
     * @param moreTopics topics that it may have written; they need not exist
     * @param groupId the group whose offsets it may have committed
     */
    TransactionalWriter openWriter(WriterOptions options, Set<String> moreTopics, Optional<String> groupId);

    /** Returns the means to commit buffered tasks. */
    GroupCommitSupport groupCommit();

    /**
     * Joins a group as a new member. This starts a new generation, and offset commits from older ones are rejected.
     * With static membership, the member may instead replace and fence its previous incarnation.
     *
     * @throws org.apache.kafka.common.errors.GroupMaxSizeReachedException if the group has a live member and the log
     *     allows only one
     */
    GroupMembership join(MemberOptions options);

    /**
     * Joins a consumer group as a dynamic member that subscribes to no topics. This starts a new generation, and offset
     * commits from older ones are rejected.
     *
     * @throws org.apache.kafka.common.errors.GroupMaxSizeReachedException if the group has a live member and the log
     *     allows only one
     */
    default GroupMembership join(String groupId) {
        return join(MemberOptions.of(groupId));
    }

    /**
     * Joins a consumer group and takes part in its rebalances. On a log that allows only one member, such as the
     * embedded log, that member is assigned everything before this method returns. Otherwise rebalances can happen at
     * any time, even during this call.
     *
     * @param options the group and the member's identity
     * @param participant this member's rebalance callbacks
     * @throws org.apache.kafka.common.errors.GroupMaxSizeReachedException if the group has a live member and the log
     *     allows only one
     */
    GroupMembership join(MemberOptions options, GroupParticipant participant);

    /**
     * Returns the client with which the engine reads and writes its own metadata about the application, such as the
     * list of its stores. This is normally the same client; a fault-injecting wrapper returns the client that it wraps,
     * so that the faults affect only processing. The caller does not close it.
     */
    EngineLog forBookkeeping();

    /**
     * Returns an id that tells this log from any to which its offsets may be mirrored; empty if it has none. Within one log, a topic's id
     * changes only when the topic is recreated. The first call may block.
     */
    Optional<String> clusterId();

    /** Returns whether a group can have more than one member. */
    boolean hasSharedGroups();

    /**
     * Returns the executor for blocking calls to this client, so that they do not stall a stream thread or another
     * event loop. It uses separate threads, or the calling thread if calls return immediately.
     */
    Executor blockingCalls();

    /**
     * Returns the client id of an open consumer that a thread uses for the given purpose, or an empty string if it has
     * none. A log without Kafka clients derives a name from the thread's.
     */
    String consumerClientId(String threadName, ReaderOptions.Purpose purpose);

    /**
     * Returns the client instance ids under which brokers collect the metrics of this client and its readers and
     * writers; none if the log has no brokers.
     *
     * @throws org.apache.kafka.common.errors.TimeoutException if an id is not available within the timeout
     */
    ClientInstanceIds clientInstanceIds(Duration timeout);

    /**
     * Lets the Kafka clients that are open now push an application's metrics to brokers that collect them (KIP-1076). Does
     * not block. One thread calls this periodically, always with the same arguments.
     *
     * @param globalThread the {@code thread-id} of the metrics that the global consumer pushes
     */
    void pushMetrics(Metrics registry, String globalThread);

    /** Returns the measurements of the log itself, such as its disk usage. An application calls this once. */
    List<LogGauge> gauges();

    /** Returns a live view of the metrics of the Kafka clients that this client has open. */
    Map<MetricName, ? extends Metric> clientMetrics();

    /** Returns the metrics of a group member and a producer that have done nothing; empty without such clients. */
    Map<MetricName, ? extends Metric> unusedClientMetrics();
}
