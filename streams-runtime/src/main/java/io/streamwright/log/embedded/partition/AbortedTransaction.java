package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.protocol.TransactionKey;

/**
 * An aborted transaction, whose records in a partition read-committed readers skip.
 *
 * @param firstOffset the offset of its first record
 * @param lastOffset the offset of its marker
 */
public record AbortedTransaction(TransactionKey transaction, long firstOffset, long lastOffset) {}
