package io.streamwright.log;

import io.streamwright.ClientInstanceIds;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * A client of a log, which is either a Kafka cluster or the embedded log.
 *
 * <p>Every implementation throws the exceptions of Kafka's clients ({@code org.apache.kafka.common.errors}), so that
 * errors are classified the same way on every log.
 *
 * <p>Thread-safe. The objects it returns have their own threading rules.
 */
public interface LogClient extends AutoCloseable {

    /** Returns the admin interface for topics and offsets. */
    LogTopics topics();

    /** Opens a reader with no partitions assigned. */
    LogReader openReader(ReaderOptions options);

    /**
     * Opens a writer for a transactional id. Fences the id's previous writer, commits or aborts its last transaction
     * and waits until the outcome is visible. Blocks for at most {@link WriterOptions#openTimeout()}.
     *
     * @throws org.apache.kafka.common.errors.TimeoutException if the previous transaction is still completing; only the
     *     fencing took effect, so retry
     * @throws org.apache.kafka.common.errors.InvalidTxnTimeoutException if the transaction timeout exceeds the log's
     *     maximum
     */
    TransactionalWriter openWriter(WriterOptions options);

    /**
     * Joins a group as a new member. This starts a new generation, and offset commits from older ones are rejected.
     * With static membership, the member may instead replace and fence its previous incarnation.
     *
     * @throws org.apache.kafka.common.errors.GroupMaxSizeReachedException if the group has a live member and the log
     *     allows only one
     */
    GroupMembership join(MemberOptions options);

    /** Like {@link #join(MemberOptions)}, for a dynamic member without topics. */
    default GroupMembership join(String groupId) {
        return join(MemberOptions.of(groupId));
    }

    /**
     * Joins a group whose members share work. On a log that allows only one member, that member is assigned everything
     * before this method returns. Otherwise rebalances can happen at any time, even during this call.
     *
     * @param options the group and the member's identity
     * @param participant this member's rebalance callbacks
     * @throws org.apache.kafka.common.errors.GroupMaxSizeReachedException as for {@link #join(MemberOptions)}
     */
    default GroupMembership join(MemberOptions options, GroupParticipant participant) {
        SingleMemberRebalances alone = new SingleMemberRebalances(join(options), participant);
        try {
            alone.requestRound();
        } catch (Throwable failure) {
            alone.close();
            throw failure;
        }
        return alone;
    }

    /**
     * Returns the client for records that the engine keeps about the application itself. A wrapper that injects faults into processing
     * returns the client that it wraps. The caller does not close it.
     */
    default LogClient forBookkeeping() {
        return this;
    }

    /** Returns whether a group can have more than one member. */
    default boolean hasSharedGroups() {
        return false;
    }

    /**
     * Returns the executor on which event loops make blocking calls to this log. It uses separate threads, or the
     * calling thread if the log responds immediately.
     */
    default Executor blockingCalls() {
        return Runnable::run;
    }

    /**
     * Returns the client instance ids under which brokers collect the metrics of this client and its readers and
     * writers; none if the log has no brokers.
     *
     * @throws org.apache.kafka.common.errors.TimeoutException if an id is not available within the timeout
     */
    default ClientInstanceIds clientInstanceIds(Duration timeout) {
        return InstanceIds.NONE;
    }

    /** Closes everything opened through this client and releases the log. Idempotent. */
    @Override
    void close();
}
