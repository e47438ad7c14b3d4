package io.streamwright.testing;

import io.streamwright.errors.ApplicationRecoverableTransactionException;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A transactional sink that keeps its records in memory, to test a topology without its database. Thread-safe. */
public final class InMemorySink<K extends @Nullable Object, V extends @Nullable Object>
        implements TransactionalSink<K, V> {
    private final List<Record<K, V>> records = new ArrayList<>();
    private final Map<TopicPartition, SinkPosition> positions = new HashMap<>();
    private final Map<TopicPartition, Long> epochs = new HashMap<>();

    /** Creates an empty sink. */
    public InMemorySink() {}

    /** Returns the committed records, in the order of their commits. */
    public synchronized List<Record<K, V>> records() {
        return List.copyOf(records);
    }

    @Override
    public synchronized SinkWriter<K, V> open(TopicPartition partition) {
        long epoch = epochs.merge(partition, 1L, Long::sum);
        Optional<SinkPosition> position = Optional.ofNullable(positions.get(partition));
        return new SinkWriter<>() {
            @Override
            public Optional<SinkPosition> position() {
                return position;
            }

            @Override
            public void write(List<Record<K, V>> batch, SinkPosition next) {
                commit(partition, epoch, batch, next);
            }
        };
    }

    private synchronized void commit(
            TopicPartition partition, long epoch, List<Record<K, V>> batch, SinkPosition next) {
        if (epochs.getOrDefault(partition, 0L) != epoch) {
            throw new ApplicationRecoverableTransactionException("another writer has opened " + partition);
        }
        records.addAll(batch);
        positions.put(partition, next);
    }
}
