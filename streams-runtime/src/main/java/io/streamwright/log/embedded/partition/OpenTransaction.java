package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.protocol.TransactionKey;

/** A transaction that has data in a partition from {@code firstOffset} on, and no marker yet. */
public record OpenTransaction(TransactionKey transaction, long firstOffset) {}
