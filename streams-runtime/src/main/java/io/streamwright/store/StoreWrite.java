package io.streamwright.store;

import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a transaction's last write of one key.
 *
 * @param value null if the key was deleted
 * @param timestamp that of the record whose processing caused the write
 * @param headersOfDeletion the headers for the changelog tombstone. A versioned store has them for all of its records
 * @param undoesInsert whether it is known to delete a key that only this transaction had written
 */
public record StoreWrite(
        byte[] key, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion, boolean undoesInsert) {}
