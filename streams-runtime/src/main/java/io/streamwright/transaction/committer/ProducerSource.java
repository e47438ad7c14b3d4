package io.streamwright.transaction.committer;

import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.loop.SteppedLoop;

/** Opens the producers of one committer. Confined to its thread, which it may block. */
interface ProducerSource {
    /** Returns the monotonic time from which the committer should have a producer; {@link SteppedLoop#NEVER} until it is woken. */
    long neededFromMs();

    /** Closes what earlier producers have left open. Called whenever the committer has no producer, whether it needs one or not. */
    default void closeTransactions() {}

    /** Returns whether its transactions carry one task only, so that no other waits while that task backs off. */
    default boolean isExclusive() {
        return false;
    }

    /**
     * Opens a producer under a transactional id whose last transaction is closed in all of its partitions.
     *
     * @throws org.apache.kafka.common.errors.TimeoutException if there is no such id yet
     */
    GroupCommitSupport.Writer open();

    /** Returns whether the last transaction of the open producer is closed in all of its partitions. */
    boolean isSettled();
}
