package io.streamwright.log.embedded.read;

import com.google.common.collect.Maps;
import io.streamwright.bytes.HeapShare;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Owner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * A read-committed consumer of the embedded log, which reads partitions up to their last stable offset.
 *
 * <p>Confined to the thread that uses it first; {@link #wakeup} and {@link #close} may be called from any thread.
 */
public final class CommittedReader implements LogReader {
    private static final long MAX_POLL_BYTES = HeapShare.POLL.bytes();

    private final PublishedTopics topics;
    private final LogStorage storage;
    private final ReaderOptions options;
    private final Clock clock;
    private final Owner owner = new Owner("log reader");
    private final ReaderSignal signal = new ReaderSignal();
    private Map<TopicPartition, PartitionCursor> cursors = new LinkedHashMap<>();
    private List<PartitionCursor> turn = new ArrayList<>();
    /** The partition to fetch first in the next poll; rotates so that a busy one cannot starve the others. */
    private int firstTurn;

    // Volatile: set by wakeup() before it raises the signal, cleared by the owner.
    private volatile boolean wakeupRequested;

    /**
     * Creates a reader with no assigned partitions. It reads batches from {@code storage} unless they are still cached
     * in memory.
     */
    public CommittedReader(PublishedTopics topics, LogStorage storage, ReaderOptions options, Clock clock) {
        this.topics = topics;
        this.storage = storage;
        this.options = options;
        this.clock = clock;
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        owner.check();
        Map<TopicPartition, PartitionCursor> next = new LinkedHashMap<>();
        for (TopicPartition partition : partitions) {
            PartitionCursor known = cursors.get(partition);
            next.put(partition, known == null ? new PartitionCursor(partition, topics.view(partition), signal) : known);
        }
        Maps.filterKeys(next, partition -> !cursors.containsKey(partition))
                .values()
                .forEach(cursor -> cursor.view().addReader(cursor));
        Maps.filterKeys(cursors, partition -> !next.containsKey(partition))
                .values()
                .forEach(cursor -> cursor.view().removeReader(cursor));
        cursors = next;
        turn = new ArrayList<>(next.values());
        firstTurn = 0;
    }

    @Override
    public Set<TopicPartition> assignment() {
        owner.check();
        return Set.copyOf(cursors.keySet());
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("negative offset " + offset + " for partition " + partition);
        }
        cursor(partition).seek(offset);
    }

    @Override
    public long position(TopicPartition partition) {
        return cursor(partition).position();
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> cursor(partition).pause(true));
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> cursor(partition).pause(false));
    }

    @Override
    public OptionalLong lag(TopicPartition partition) {
        return cursor(partition).lag();
    }

    private PartitionCursor cursor(TopicPartition partition) {
        owner.check();
        PartitionCursor cursor = cursors.get(partition);
        if (cursor == null) {
            throw new IllegalStateException("partition " + partition + " is not assigned to this reader");
        }
        return cursor;
    }

    @Override
    public List<FetchedRecords> poll(Duration timeout) {
        owner.check();
        // A saturating conversion before the fetch: nothing may fail once positions have moved.
        long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
        long start = clock.nanoTime();
        while (true) {
            if (Thread.currentThread().isInterrupted()) {
                // Before the fetch, which moves positions. The exception leaves the thread interrupted.
                throw new InterruptException("poll of " + cursors.keySet() + " was interrupted");
            }
            signal.clear();
            List<FetchedRecords> fetched = wakeupRequested ? List.of() : fetch();
            long remaining = timeoutNanos - (clock.nanoTime() - start);
            if (!fetched.isEmpty() || wakeupRequested || remaining <= 0) {
                wakeupRequested = false;
                return fetched;
            }
            signal.await(remaining);
        }
    }

    private List<FetchedRecords> fetch() {
        List<FetchedRecords> fetched = new ArrayList<>();
        FetchBudget budget =
                new FetchBudget(options.maxPollRecords(), Math.min(options.maxPollBytes(), MAX_POLL_BYTES));
        int size = turn.size();
        int visited = 0;
        while (visited < size && !budget.isSpent()) {
            try {
                turn.get((firstTurn + visited) % size).fetch(storage, budget, fetched);
            } catch (KafkaException failure) {
                if (!fetched.isEmpty()) {
                    break; // positions have advanced; the next poll starts at the failing partition
                }
                firstTurn = (firstTurn + visited + 1) % size; // so that a lasting failure starves no other partition
                throw failure;
            }
            visited++;
        }
        firstTurn = size == 0 ? 0 : (firstTurn + visited) % size;
        return fetched;
    }

    @Override
    public void wakeup() {
        wakeupRequested = true;
        signal.raise();
    }

    @Override
    public void close() {
        turn.forEach(cursor -> cursor.view().removeReader(cursor));
        signal.raise();
    }
}
