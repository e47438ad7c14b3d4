package io.streamwright.log.simulated;

import static com.google.common.base.Preconditions.checkState;

import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/** A read-committed consumer. It never waits, and gets nothing from a partition that is deleted or has no leader. */
final class SimulatedReader implements LogReader {
    private static final long UNKNOWN = -1;

    private final SimulatedCluster cluster;
    private final ReaderOptions options;
    private final Map<TopicPartition, Cursor> cursors = new TreeMap<>(Partition.ORDER);

    SimulatedReader(SimulatedCluster cluster, ReaderOptions options) {
        this.cluster = cluster;
        this.options = options;
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        cursors.keySet().retainAll(Set.copyOf(partitions));
        partitions.forEach(partition -> cursors.computeIfAbsent(partition, any -> new Cursor()));
    }

    @Override
    public Set<TopicPartition> assignment() {
        return Set.copyOf(cursors.keySet());
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        Cursor cursor = cursor(partition);
        cursor.position = offset;
        cursor.stableOffset = UNKNOWN;
        cursor.partition = cluster.find(partition).orElse(null);
    }

    @Override
    public long position(TopicPartition partition) {
        long position = cursor(partition).position;
        checkState(position != UNKNOWN, "%s has no position", partition);
        return position;
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> cursor(partition).isPaused = true);
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> cursor(partition).isPaused = false);
    }

    private Cursor cursor(TopicPartition partition) {
        checkState(cursors.containsKey(partition), "%s is not assigned", partition);
        return cursors.get(partition);
    }

    @Override
    public List<FetchedRecords> poll(Duration timeout) {
        List<Cursor> behind = new ArrayList<>();
        cursors.forEach((name, cursor) -> {
            checkState(cursor.isPaused || cursor.position != UNKNOWN, "%s has no position, and is not paused", name);
            Partition partition = cursor.partition;
            if (!cursor.isPaused && partition != null && cluster.servesFetches(partition)) {
                if (cursor.position < partition.startOffset() || cursor.position > partition.endOffset()) {
                    throw new OffsetOutOfRangeException(Map.of(name, cursor.position));
                }
                cursor.stableOffset = partition.stableOffset();
                if (cursor.position < cursor.stableOffset) {
                    behind.add(cursor);
                }
            }
        });
        List<FetchedRecords> polled = new ArrayList<>();
        for (Cursor cursor : behind) {
            FetchedRecords fetched =
                    cursor.partition.read(cursor.position, Math.max(1, options.maxPollRecords() / behind.size()));
            cursor.position = fetched.nextOffset();
            polled.add(fetched);
        }
        return polled;
    }

    @Override
    public OptionalLong lag(TopicPartition partition) {
        Cursor cursor = cursors.get(partition);
        return cursor == null || cursor.stableOffset == UNKNOWN
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, cursor.stableOffset - cursor.position));
    }

    @Override
    public void wakeup() {
        // no poll waits
    }

    @Override
    public void close() {
        cursors.clear();
    }

    private static final class Cursor {
        /** Null if it did not exist at the last seek. */
        Partition partition;

        long position = UNKNOWN;

        /** As of the last fetch. */
        long stableOffset = UNKNOWN;

        boolean isPaused;
    }
}
