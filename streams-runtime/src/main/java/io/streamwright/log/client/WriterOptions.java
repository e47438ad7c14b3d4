package io.streamwright.log.client;

import java.time.Duration;

/**
 * Options of a {@link TransactionalWriter}, which is a transactional producer.
 *
 * @param transactionalId the transactional id; a later writer with the same id fences this one
 * @param transactionTimeout the time after its first record at which the coordinator aborts a transaction
 * @param openTimeout how long opening may wait for the previous writer's transaction to end
 * @param load the topics that it is expected to write, for sizing its buffers
 * @param completion whether the future of a commit completes once the commit is durable, or only when consumers can see
 *     it
 */
public record WriterOptions(
        String transactionalId,
        Duration transactionTimeout,
        Duration openTimeout,
        WriterLoad load,
        Completion completion) {
    /**
     * Creates options for a producer whose topics are not known in advance, and whose commits complete once consumers
     * can see them.
     *
     * @param openTimeout how long opening may wait for the previous transaction of this transactional id to end
     */
    public WriterOptions(String transactionalId, Duration transactionTimeout, Duration openTimeout) {
        this(transactionalId, transactionTimeout, openTimeout, WriterLoad.UNKNOWN, Completion.VISIBLE);
    }

    public WriterOptions {
        if (transactionalId.isEmpty()) {
            throw new IllegalArgumentException("empty transactional id");
        }
        if (transactionTimeout.isNegative() || transactionTimeout.isZero()) {
            throw new IllegalArgumentException("transaction timeout must be positive: " + transactionTimeout);
        }
    }

    /** When the future of a commit completes. */
    public enum Completion {
        /** A commit's future completes when every read-committed consumer can see the transaction. */
        VISIBLE,
        /**
         * A commit's future completes when the commit is durable; consumers may see the transaction a moment later.
         * {@link LogAdmin#stableOffsets} and {@link EngineLog#close} of the same client wait until it is visible, as
         * does opening a writer with the same transactional id on any client.
         */
        DECIDED
    }
}
