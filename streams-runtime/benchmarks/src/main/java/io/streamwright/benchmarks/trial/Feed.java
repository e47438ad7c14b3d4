package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.log.TopicWriter;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the input of a sum or the ledger while it runs. Owned by one thread at a time. */
public final class Feed implements AutoCloseable {
    /** Paced records are due in small bursts, as from a producer with the default {@code linger.ms}. */
    private static final long TICK_MS = 5;

    private final Source source;
    private final Dataset.Sink sink;
    private final Runnable flush;
    private final Runnable close;

    public Feed(Trial trial) {
        Input input = trial.input();
        source = input.pipeline() == Pipeline.LEDGER ? input.payments()::write : input.amounts()::write;
        ByteArraySerializer bytes = new ByteArraySerializer();
        if (trial.engine().isEmbedded()) {
            TopicWriter<byte[], byte[]> writer = TopicWriter.open(trial.address(), trial.inputTopic(), bytes, bytes);
            sink = writer::write;
            flush = writer::commit;
            close = writer::close;
        } else {
            // No transactions, whose latency would add to the engine's. A lost record fails the output check.
            // One request at a time: a new partition may refuse the first batch and take the second, for good.
            Map<String, Object> settings =
                    Map.of("bootstrap.servers", trial.address(), "max.in.flight.requests.per.connection", 1);
            var producer = new KafkaProducer<>(settings, bytes, bytes);
            sink = (key, value, timestampMs) -> {
                var _ = producer.send(new ProducerRecord<>(trial.inputTopic(), null, timestampMs, key, value));
            };
            flush = producer::flush;
            close = producer::close;
        }
    }

    /** Writes the records with indexes in {@code [start, end)} and waits until the log has them. */
    public void write(long start, long end, LongUnaryOperator timestampOfIndex) {
        for (long index = start; index < end; index++) {
            source.write(index, timestampOfIndex.applyAsLong(index), sink);
        }
        flush.run();
    }

    /** Writes the records with indexes in {@code [start, end)} when they are due, unless the thread is interrupted. */
    public void pace(long start, long end, int rate, long startMs, LongUnaryOperator timestampOfIndex) {
        long sent = start;
        while (sent < end && !Thread.currentThread().isInterrupted()) {
            long waitMs = startMs + dueAfterMs(sent - start, rate) - System.currentTimeMillis();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(waitMs));
            long elapsedMs = System.currentTimeMillis() - startMs;
            long due = sent;
            while (due < end && dueAfterMs(due - start, rate) <= elapsedMs) {
                due++;
            }
            write(sent, due, timestampOfIndex);
            sent = due;
        }
    }

    /** Returns when a paced record is due, given the number of records before it and the records per second. */
    public static long dueAfterMs(long predecessors, int rate) {
        return predecessors * 1000 / rate / TICK_MS * TICK_MS;
    }

    @Override
    public void close() {
        close.run();
    }

    private interface Source {
        void write(long index, long timestampMs, Dataset.Sink sink);
    }
}
