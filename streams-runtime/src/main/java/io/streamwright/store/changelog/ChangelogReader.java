package io.streamwright.store.changelog;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.ReaderOptions.Purpose;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the changelogs of many stores with one consumer.
 *
 * <p>A poll only leaves records and errors with the cursors, so that each store's owner applies or throws them in its
 * own turn. A partition is paused until its cursor can take more.
 *
 * <p>Confined to the thread that owns the stores, but any thread may call {@link #wakeup}.
 */
public final class ChangelogReader implements AutoCloseable {
    /** The number of bulk restores at a time, whose write buffers fit into RocksDB's share of the memory. */
    private static final int BULK_RESTORES = 3;

    /** Polled records are several objects each, and those that survive a collection make the heap grow. */
    private static final int POLL_RECORDS = 5_000;

    private final EngineLog log;
    private final FollowerRole role;
    private final Map<TopicPartition, ChangelogCursor> cursors = new LinkedHashMap<>();
    private final Set<TopicPartition> paused = new HashSet<>();
    // Volatile: read by the threads that call wakeup().
    private volatile @Nullable LogReader consumer;

    /** Creates a reader, which opens its consumer when it is first needed. */
    public ChangelogReader(EngineLog log, FollowerRole role) {
        this.log = log;
        this.role = role;
    }

    /** Returns the consumer, after opening it if necessary. */
    LogReader open() {
        LogReader current = consumer;
        if (current == null) {
            current = log.openReader(options(), /* isBounded= */ role == FollowerRole.RESTORE);
            consumer = current;
        }
        return current;
    }

    private ReaderOptions options() {
        return new ReaderOptions(
                role == FollowerRole.GLOBAL ? Purpose.GLOBAL : Purpose.RESTORE,
                POLL_RECORDS,
                ReaderOptions.DEFAULT.maxPollBytes());
    }

    /** Tells the log of a store's changelog, from which tasks that arrive later will restore too. */
    void prepare(TopicPartition changelog) {
        if (role != FollowerRole.GLOBAL) {
            log.prepareReader(options(), changelog.topic());
        }
    }

    /** Starts to fetch at the cursors' positions. After a failure, the caller must {@link #remove} them. */
    void add(List<ChangelogCursor> added) {
        LogReader reader = open();
        for (ChangelogCursor cursor : added) {
            ChangelogCursor other = cursors.putIfAbsent(cursor.partition(), cursor);
            if (other != null) {
                throw new IllegalStateException("stores " + other.store() + " and " + cursor.store()
                        + " have the same changelog " + cursor.partition());
            }
        }
        reader.assign(cursors.keySet());
        added.forEach(cursor -> reader.seek(cursor.partition(), cursor.position()));
    }

    /** Stops fetching for those of the cursors that were added. */
    void remove(List<ChangelogCursor> removed) {
        boolean changed = false;
        for (ChangelogCursor cursor : removed) {
            if (cursors.remove(cursor.partition(), cursor)) {
                paused.remove(cursor.partition());
                changed = true;
            }
        }
        if (changed) {
            open().assign(cursors.keySet());
        }
    }

    /**
     * Polls once, and returns whether a cursor has received records or an error. An error that names no partition
     * goes to all cursors that were waiting for records.
     */
    public boolean poll(Duration maxWait) {
        List<ChangelogCursor> reading =
                cursors.values().stream().filter(ChangelogCursor::wantsRecords).toList();
        if (reading.isEmpty() && maxWait.isZero()) {
            return false;
        }
        try {
            LogReader reader = open();
            updatePaused(reader);
            List<FetchedRecords> polled = reader.poll(maxWait);
            polled.forEach(fetched -> offer(reader, fetched));
            return !polled.isEmpty();
        } catch (RuntimeException e) {
            if (role == FollowerRole.RESTORE && e instanceof InterruptException) {
                return false; // the thread is still interrupted, and the worker's next round reports that
            }
            if (reading.isEmpty()) {
                throw e;
            }
            List<ChangelogCursor> named = reading.stream()
                    .filter(cursor -> e instanceof OffsetOutOfRangeException gap
                            && gap.partitions().contains(cursor.partition()))
                    .toList();
            (named.isEmpty() ? reading : named).forEach(cursor -> cursor.fail(e));
            return true;
        }
    }

    /** Returns whether records are probably on their way from a broker. */
    public boolean expectsRecords() {
        return cursors.values().stream().anyMatch(cursor -> cursor.wantsRecords() && !cursor.isStalled());
    }

    private void updatePaused(LogReader reader) {
        List<TopicPartition> toPause = new ArrayList<>();
        List<TopicPartition> toResume = new ArrayList<>();
        Set<ChangelogCursor> waiting = waitingForTheirTurn();
        waiting.forEach(ChangelogCursor::expectRecords);
        cursors.forEach((partition, cursor) -> {
            boolean reads = cursor.wantsRecords() && !waiting.contains(cursor);
            if (reads ? paused.remove(partition) : paused.add(partition)) {
                (reads ? toResume : toPause).add(partition);
            }
        });
        reader.pause(toPause);
        reader.resume(toResume);
    }

    /**
     * Returns the bulk restores that wait for shorter ones. All at once would share the write buffers, and RocksDB would
     * spend its time on compacting small files; and no task would start before the end. A stalled restore goes on, but
     * admits two others, so that any number of unavailable partitions delays the rest only briefly.
     */
    private Set<ChangelogCursor> waitingForTheirTurn() {
        List<ChangelogCursor> bulk = cursors.values().stream()
                .filter(cursor -> cursor.isBulk() && role != FollowerRole.GLOBAL)
                .sorted(Comparator.comparingLong(ChangelogCursor::remaining))
                .toList();
        int admitted = 0;
        for (int free = BULK_RESTORES; free > 0 && admitted < bulk.size(); admitted++) {
            free += bulk.get(admitted).isStalled() ? 1 : -1;
        }
        return new HashSet<>(bulk.subList(admitted, bulk.size()));
    }

    private void offer(LogReader reader, FetchedRecords fetched) {
        TopicPartition partition = fetched.partition();
        ChangelogCursor cursor = Objects.requireNonNull(cursors.get(partition), () -> partition + " is not followed");
        if (!cursor.stopsAtEnd()) {
            cursor.raiseEnd(fetched.nextOffset() + reader.lag(partition).orElse(0));
        } else if (fetched.nextOffset() > cursor.endOffset()) {
            reader.seek(partition, cursor.endOffset()); // the rest is needed if the end is raised
        }
        cursor.offer(fetched);
    }

    /** Returns whether the cursor is before its end although the consumer has read all that it can. */
    boolean isBlocked(ChangelogCursor cursor) {
        return !cursor.isAtEnd()
                && cursors.containsKey(cursor.partition())
                && open().lag(cursor.partition()).equals(OptionalLong.of(0));
    }

    /** Makes the current or next {@link #poll} of an open consumer stop waiting for records. */
    void wakeup() {
        LogReader current = consumer;
        if (current != null) {
            current.wakeup();
        }
    }

    /** Closes the consumer, if one was opened. */
    @Override
    public void close() {
        LogReader current = consumer;
        if (current != null) {
            current.close();
        }
    }
}
