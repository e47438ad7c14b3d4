package io.streamwright.log;

import java.time.Duration;

/**
 * Options of a {@link TransactionalWriter}.
 *
 * @param transactionalId the transactional id; a later writer with the same id fences this one
 * @param transactionTimeout the time after its first record at which the log aborts a transaction
 * @param openTimeout how long opening may wait for the previous writer's transaction to end
 * @param load the writer's expected use
 * @param completion when the future of a commit completes
 */
public record WriterOptions(
        String transactionalId,
        Duration transactionTimeout,
        Duration openTimeout,
        WriterLoad load,
        Completion completion) {
    /** Options of a writer whose load is not known, and whose commits complete when they are visible. */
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
        /** When every reader can see the transaction. */
        VISIBLE,
        /**
         * When the commit is durable; readers may see it a moment later. {@link LogTopics#stableOffsets} and
         * {@link LogClient#close} of the same client wait for that, as does opening the transactional id anywhere.
         */
        DECIDED
    }
}
