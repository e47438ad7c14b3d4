package io.streamwright.examples.ledger;

import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicWriter;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Produces each payment exactly once. The position is committed with the payments, so a new writer can resume after a
 * crash.
 *
 * <p>Confined to the job's thread.
 */
public final class PaymentWriter implements AutoCloseable {
    static final String WRITER_ID = "ledger-payments";
    private static final long MAX_BATCH = 10_000;
    private static final long MAX_BATCHES_PER_SECOND = 20;
    /** A commit costs the brokers a marker in every partition, so more partitions get fewer, larger batches. */
    private static final long MARKERS_PER_SECOND = 128;

    private final TopicWriter<Integer, Payment> writer;
    private final Payments payments;
    private final long perSecond;
    private final long batchesPerSecond;
    private long written;

    private PaymentWriter(TopicWriter<Integer, Payment> writer, Payments payments, long perSecond, int partitions) {
        this.writer = writer;
        this.payments = payments;
        this.perSecond = perSecond;
        this.batchesPerSecond = Math.clamp(MARKERS_PER_SECOND / partitions, 1, MAX_BATCHES_PER_SECOND);
    }

    /**
     * Opens a writer at the last committed position.
     *
     * @param perSecond payments per second, or {@link Pace#UNLIMITED}
     * @throws UsageException if earlier payments used a different seed or number of accounts
     */
    public static PaymentWriter open(LogClient log, Payments payments, long perSecond) {
        TopicWriter<Integer, Payment> writer = TopicWriter.open(
                log, LedgerTopology.PAYMENTS, new IntegerSerializer(), new PaymentSerializer(), WRITER_ID);
        int partitions =
                log.topics().describe(LedgerTopology.PAYMENTS).orElseThrow().partitions();
        PaymentWriter opened = new PaymentWriter(writer, payments, perSecond, partitions);
        writer.committedPosition().map(LedgerPosition::parse).ifPresent(opened::resumeFrom);
        return opened;
    }

    private void resumeFrom(LedgerPosition position) {
        if (!position.payments().equals(payments)) {
            writer.close();
            throw new UsageException("the ledger on this log was started with --seed "
                    + position.payments().seed() + " --accounts "
                    + position.payments().accounts()
                    + "; use the same options, or choose another --data or --bootstrap-server");
        }
        written = position.written();
    }

    /** Returns the last committed position, if any. */
    static Optional<LedgerPosition> positionOn(LogClient log) {
        TopicPartition partition = new TopicPartition(LedgerTopology.PAYMENTS, 0);
        return log.topics().committedOffsets(WRITER_ID, Set.of(partition)).entrySet().stream()
                .map(Map.Entry::getValue)
                .map(OffsetAndMetadata::metadata)
                .map(LedgerPosition::parse)
                .findFirst();
    }

    /** Returns how many payments come first, to open the accounts. */
    int openings() {
        return payments.openings();
    }

    /** Returns how many payments are written, by this writer and those before it. */
    public long written() {
        return written;
    }

    /**
     * Writes payments until {@link #written()} reaches {@code total}.
     *
     * @param shouldContinue called after each commit with the number written so far; returns whether to continue
     */
    public void writeUpTo(long total, LongPredicate shouldContinue) throws InterruptedException {
        Pace pace = new Pace(perSecond);
        long minBatch = perSecond == Pace.UNLIMITED ? MAX_BATCH : Math.max(1, perSecond / batchesPerSecond);
        while (written < total) {
            long batch = Math.min(MAX_BATCH, Math.max(minBatch, pace.overdue())); // slow commits keep the rate
            long end = Math.min(total, written + batch);
            for (long id = written; id < end; id++) {
                Payment payment = payments.payment(id);
                writer.write(payment.payer(), payment);
            }
            writer.commit(new LedgerPosition(payments, end).toString());
            long count = end - written;
            written = end;
            if (!shouldContinue.test(written)) {
                return;
            }
            pace.wrote(count);
        }
    }

    @Override
    public void close() {
        writer.close();
    }
}
