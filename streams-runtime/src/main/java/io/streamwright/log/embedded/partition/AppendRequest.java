package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.protocol.ProducerIdentity;

/**
 * A request to append a transactional batch.
 *
 * @param producer identifies both the producer and the transaction
 * @param baseSequence the first record's sequence number, from 0 in each transaction and partition
 * @param listed whether the coordinator has just confirmed that the partition is durably added to the transaction; may
 *     be false if {@link PartitionState#isOpen} is true
 */
public record AppendRequest(ProducerIdentity producer, int baseSequence, int recordCount, boolean listed) {
    public AppendRequest {
        if (baseSequence < 0 || recordCount < 1) {
            throw new IllegalArgumentException("impossible append of " + producer + ": baseSequence=" + baseSequence
                    + " recordCount=" + recordCount);
        }
    }
}
