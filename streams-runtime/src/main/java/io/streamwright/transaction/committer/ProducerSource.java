package io.streamwright.transaction.committer;

import io.streamwright.log.TransactionalWriter;

/** Opens the producers of one committer. Confined to its thread, which it may block. */
interface ProducerSource {
    /** Returns whether the committer should have a producer now. */
    default boolean isNeeded() {
        return true;
    }

    /**
     * Opens a producer under a transactional id whose last transaction is closed in all of its partitions.
     *
     * @throws org.apache.kafka.common.errors.TimeoutException if there is no such id yet
     */
    TransactionalWriter open();

    /** Returns whether the last transaction of the open producer is closed in all of its partitions. */
    boolean isSettled();
}
