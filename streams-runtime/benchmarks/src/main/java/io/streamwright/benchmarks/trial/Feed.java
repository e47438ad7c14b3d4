package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.Amounts;
import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.log.TopicWriter;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the input of a sum while it runs. Owned by the thread that opens it. */
public final class Feed implements AutoCloseable {
    private final Amounts amounts;
    private final Dataset.Sink sink;
    private final Runnable flush;
    private final Runnable close;

    public Feed(Trial trial) {
        amounts = trial.input().amounts();
        ByteArraySerializer bytes = new ByteArraySerializer();
        if (trial.engine().isEmbedded()) {
            TopicWriter<byte[], byte[]> writer = TopicWriter.open(trial.address(), trial.inputTopic(), bytes, bytes);
            sink = writer::write;
            flush = writer::commit;
            close = writer::close;
        } else {
            // No transactions, whose latency would add to the engine's. A lost record fails the output check.
            var producer = new KafkaProducer<>(Map.of("bootstrap.servers", trial.address()), bytes, bytes);
            sink = (key, value, timestampMs) -> {
                var unused = producer.send(new ProducerRecord<>(trial.inputTopic(), null, timestampMs, key, value));
            };
            flush = producer::flush;
            close = producer::close;
        }
    }

    /** Writes the records with indexes in {@code [start, end)} and waits until the log has them. */
    public void write(long start, long end, LongUnaryOperator timestampOfIndex) {
        for (long index = start; index < end; index++) {
            amounts.write(index, timestampOfIndex.applyAsLong(index), sink);
        }
        flush.run();
    }

    @Override
    public void close() {
        close.run();
    }
}
