package io.streamwright.log.embedded;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogGauge;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.coordinator.EndedTransaction;
import io.streamwright.log.embedded.coordinator.TransactionMetadata;
import io.streamwright.log.embedded.execution.CoordinatorOperations;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.socket.ServedLog;
import io.streamwright.log.embedded.storage.DiskUsage;
import io.streamwright.log.embedded.storage.RocksLogStorage;
import io.streamwright.loop.Clock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An embedded log whose directory this process has open, with the operations needed to serve other processes.
 * Thread-safe.
 */
record DirectoryLog(EmbeddedLog log, List<LogGauge> gauges) implements ServedLog {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryLog.class);

    static DirectoryLog open(Path directory, EmbeddedLogSettings settings) {
        DirectoryLog opened = new DirectoryLog(
                EmbeddedLog.start(RocksLogStorage.open(directory, settings.flush()), settings, Clock.system()),
                new DiskUsage(directory).gauges());
        try {
            opened.abortOpenTransactions();
        } catch (KafkaException failure) {
            LOG.warn("could not abort the open transactions in {}; they end at their timeout", directory, failure);
        }
        return opened;
    }

    /**
     * Aborts the transactions left open when the log was last closed or its process died. No writer can continue them,
     * and they would block read-committed readers until their timeout.
     */
    private void abortOpenTransactions() {
        for (TransactionListing listing : new EmbeddedTopics(log).transactions()) {
            if (listing.startTimeMs().isPresent()) {
                log.initProducer(
                        new WriterOptions(
                                listing.transactionalId(),
                                Duration.ofMillis(listing.timeoutMs()),
                                EmbeddedLog.REPLY_TIMEOUT),
                        new ProducerIdentity(listing.producerId(), listing.producerEpoch()));
            }
        }
    }

    @Override
    public EngineLog client(Runnable onClose) {
        return new EmbeddedLogClient(log, onClose, gauges);
    }

    @Override
    public ProducerIdentity initProducer(WriterOptions options) {
        return log.initProducer(options, null);
    }

    @Override
    public ProducerIdentity resumeProducer(WriterOptions options, ProducerIdentity known) {
        // An earlier identity only looks up the current one. The current one ends the transaction and raises the epoch.
        return log.initProducer(options, log.initProducer(options, known));
    }

    @Override
    public TransactionalWriter writer(String transactionalId, ProducerIdentity producer) {
        return new EmbeddedWriter(log, transactionalId, producer);
    }

    @Override
    public long currentEpoch(String transactionalId) {
        return describe(transactionalId).producer().epoch();
    }

    @Override
    public OptionalLong committedEpoch(String transactionalId) {
        EndedTransaction last = describe(transactionalId).ended();
        return last != null && last.end() == TransactionEnd.COMMIT
                ? OptionalLong.of(last.dataEpoch())
                : OptionalLong.empty();
    }

    private TransactionMetadata describe(String transactionalId) {
        Optional<TransactionMetadata> metadata = log.call(
                "the state of transactional id " + transactionalId, CoordinatorOperations.describe(transactionalId));
        return metadata.orElseThrow(() -> new InvalidPidMappingException(
                "transactional id " + transactionalId + " has expired; reopen the writer"));
    }

    @Override
    public void close() {
        log.close();
    }
}
