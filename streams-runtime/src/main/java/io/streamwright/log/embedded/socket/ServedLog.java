package io.streamwright.log.embedded.socket;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.OptionalLong;

/**
 * An embedded log that is open in this process and serves other processes, with the operations that let a producer
 * continue after it reconnects. Thread-safe.
 */
public interface ServedLog extends AutoCloseable {
    /**
     * Returns a client that uses the log in this process without a socket, and runs {@code onClose} once when it is
     * closed.
     */
    EngineLog client(Runnable onClose);

    /** Takes over a transactional id, fencing its previous producer. */
    ProducerIdentity initProducer(WriterOptions options);

    /**
     * Aborts the open transaction of a reconnecting producer, and returns its producer id with a new epoch (KIP-360).
     *
     * @param known the producer id with any epoch that this producer has had
     * @throws org.apache.kafka.common.errors.ProducerFencedException if another producer has taken over the
     *     transactional id
     */
    ProducerIdentity resumeProducer(WriterOptions options, ProducerIdentity known);

    /**
     * Returns a transactional producer that starts with the given producer id and epoch, which no transaction may have
     * used yet.
     */
    TransactionalWriter writer(String transactionalId, ProducerIdentity producer);

    /**
     * Returns the transactional id's current producer epoch. It identifies the open or next transaction, because every
     * commit or abort bumps it.
     */
    long currentEpoch(String transactionalId);

    /**
     * Returns the producer epoch with which the transactional id's last ended transaction wrote; empty if it was
     * aborted or none has ended.
     */
    OptionalLong committedEpoch(String transactionalId);

    @Override
    void close();
}
