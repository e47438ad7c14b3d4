package io.streamwright.settings;

import io.streamwright.StreamsConfig;
import org.apache.kafka.common.config.ConfigException;

/**
 * The limits on a task's transaction.
 *
 * @param commitIntervalMs the time after which a task commits; 0 commits after each batch of records
 * @param transactionTimeoutMs the time after which the log aborts an open transaction
 * @param uncommittedMaxBytes the amount of uncommitted state that triggers an early commit; -1 for no limit
 */
public record CommitLimits(long commitIntervalMs, long transactionTimeoutMs, long uncommittedMaxBytes) {

    /** No bound on uncommitted state. */
    public static final long UNBOUNDED = -1;

    private static final String TIMEOUT = StreamsConfig.PRODUCER_PREFIX + "transaction.timeout.ms";

    /**
     * Rejects a transaction timeout that is not greater than the commit interval: every transaction would be aborted
     * before its commit.
     */
    public CommitLimits {
        if (commitIntervalMs < 0 || uncommittedMaxBytes < UNBOUNDED) {
            throw new IllegalArgumentException("negative limits: commitIntervalMs=" + commitIntervalMs
                    + " uncommittedMaxBytes=" + uncommittedMaxBytes);
        }
        if (transactionTimeoutMs <= commitIntervalMs) {
            throw new ConfigException(TIMEOUT + " = " + transactionTimeoutMs + " must be greater than "
                    + StreamsConfig.COMMIT_INTERVAL_MS_CONFIG + " = " + commitIntervalMs
                    + ", or every transaction would be aborted before it is committed. Raise the first or lower the"
                    + " second; the timeout is best several times the interval.");
        }
    }
}
