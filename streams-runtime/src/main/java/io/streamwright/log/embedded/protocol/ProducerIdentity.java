package io.streamwright.log.embedded.protocol;

/**
 * The producer id and epoch with which a transactional producer writes (KIP-98).
 *
 * <p>Epochs have 64 bits, so they never run out and a producer id lives as long as its transactional id.
 *
 * @param producerId assigned by the coordinator; never assigned again
 * @param epoch raised by one at every commit or abort, and when a new producer takes over the transactional id; a lower
 *     epoch is fenced
 */
public record ProducerIdentity(long producerId, long epoch) {
    public ProducerIdentity {
        if (producerId < 0 || epoch < 0) {
            throw new IllegalArgumentException("negative identity: producerId=" + producerId + " epoch=" + epoch);
        }
    }

    /**
     * Returns the key of the one transaction that writes with this producer id and epoch; each transaction uses a new
     * epoch.
     */
    public TransactionKey transaction() {
        return new TransactionKey(producerId, epoch);
    }

    /** Returns the same producer id with the next epoch. */
    public ProducerIdentity next() {
        return new ProducerIdentity(producerId, epoch + 1);
    }
}
