package io.streamwright.log.client;

import org.apache.kafka.common.errors.TransactionAbortableException;

/**
 * The broker found an invalid record in a batch, so the transaction must abort. If the same records are written again,
 * the writer identifies the invalid one and then throws {@link RecordRejectedException} for it.
 */
public final class BatchRejectedException extends TransactionAbortableException {
    private static final long serialVersionUID = 1L;

    public BatchRejectedException(String message, Throwable cause) {
        super(message); // older clients have no constructor with a cause
        initCause(cause);
    }
}
