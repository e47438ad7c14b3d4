package io.streamwright.log.embedded.socket;

import io.streamwright.log.LogClient;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.OptionalLong;

/** A log that is open in this process, with the operations that let a writer outlive its connection. Thread-safe. */
public interface ServedLog extends AutoCloseable {
    /** Returns a direct client, which runs {@code onClose} once when it is closed. */
    LogClient client(Runnable onClose);

    /** Takes over a transactional id, fencing its previous producer. */
    ProducerIdentity initProducer(WriterOptions options);

    /**
     * Aborts the open transaction of a producer, and returns its next identity (KIP-360).
     *
     * @param known any identity that the producer has had
     * @throws org.apache.kafka.common.errors.ProducerFencedException if another producer has taken over the id
     */
    ProducerIdentity resumeProducer(WriterOptions options, ProducerIdentity known);

    /** Returns a writer for an identity that has not been used yet. */
    TransactionalWriter writer(String transactionalId, ProducerIdentity producer);

    /** Returns the epoch of the id's open or next transaction. Each transaction has an epoch of its own. */
    long currentEpoch(String transactionalId);

    /** Returns the epoch of the id's last decided transaction, if that transaction committed. */
    OptionalLong committedEpoch(String transactionalId);

    @Override
    void close();
}
