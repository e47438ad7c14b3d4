package io.streamwright.testing;

import static com.google.common.base.Preconditions.checkArgument;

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
    private final List<Commit<K, V>> commits = new ArrayList<>();
    private final Map<TopicPartition, SinkPosition> positions = new HashMap<>();
    private final Map<TopicPartition, Long> epochs = new HashMap<>();

    /** Creates an empty sink. */
    public InMemorySink() {}

    /** Returns the committed records, in the order of their commits. */
    public synchronized List<Record<K, V>> records() {
        return commits.stream().flatMap(commit -> commit.records().stream()).toList();
    }

    /**
     * Loses the latest commits with their positions, like a database that fails over to a lagging replica. The next write
     * to each of their partitions fails.
     *
     * @param keptRecords the most records that remain
     */
    public synchronized void loseCommits(int keptRecords) {
        checkArgument(keptRecords >= 0, "keptRecords cannot be negative, but is %s", keptRecords);
        for (int left = records().size(); left > keptRecords; ) {
            Commit<K, V> lost = commits.remove(commits.size() - 1);
            left -= lost.records().size();
            positions.compute(lost.partition(), (_, _) -> lost.before());
            epochs.merge(lost.partition(), 1L, Long::sum);
        }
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
            throw new ApplicationRecoverableTransactionException(
                    "another writer has opened " + partition + ", or its commits were lost");
        }
        commits.add(new Commit<>(partition, List.copyOf(batch), positions.put(partition, next)));
    }

    private record Commit<K extends @Nullable Object, V extends @Nullable Object>(
            TopicPartition partition,
            List<Record<K, V>> records,
            @Nullable SinkPosition before) {}
}
