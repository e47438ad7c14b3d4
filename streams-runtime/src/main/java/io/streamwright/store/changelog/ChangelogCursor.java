package io.streamwright.store.changelog;

import com.google.common.collect.Lists;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.loop.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far one changelog partition has been read into its store. Only the thread of the {@link ChangelogFollower}
 * changes it; listeners read it.
 */
public final class ChangelogCursor {
    /** A store that is this many offsets behind is restored in bulk: it takes turns with others, and bypasses the heap. */
    private static final long BULK_OFFSETS = 50_000;

    /** The time without records after which a partition that is being fetched counts as stalled. */
    private static final long STALL_MS = 1_000;

    private final Replica replica;
    private final TopicPartition partition;
    private final boolean stopsAtEnd;
    private final Clock clock;
    private long endOffset;

    /** Whether the store was far behind, and has not reached the end since. */
    private boolean isBulk;

    /** Whether the store waits for a snapshot instead of reading. */
    private boolean isHeld;

    /** When the partition last returned records or waited for its turn. */
    private long expectedSinceMs;

    /** Fetched records that are not in the store yet. */
    private @Nullable FetchedRecords pending;

    private @Nullable RuntimeException failure;

    ChangelogCursor(Replica replica, TopicPartition partition, boolean stopsAtEnd, Clock clock) {
        this.replica = replica;
        this.partition = partition;
        this.stopsAtEnd = stopsAtEnd;
        this.clock = clock;
    }

    /** Returns the store's name. */
    public String store() {
        return replica.name();
    }

    public TopicPartition partition() {
        return partition;
    }

    /** Returns the next changelog offset to apply to the store. */
    public long position() {
        return replica.position(partition);
    }

    /** Returns the changelog offset that the store must reach to be caught up, as last known. */
    public long endOffset() {
        return endOffset;
    }

    public boolean isAtEnd() {
        return position() >= endOffset;
    }

    /** Returns whether reading must not go past the end offset. Otherwise fetched records raise that offset. */
    boolean stopsAtEnd() {
        return stopsAtEnd;
    }

    boolean wantsRecords() {
        return !isHeld && !hasFetched() && !(stopsAtEnd && isAtEnd());
    }

    long remaining() {
        return endOffset - position();
    }

    boolean isBulk() {
        return isBulk && !isHeld;
    }

    boolean isHeld() {
        return isHeld;
    }

    void hold(boolean held) {
        if (isHeld) {
            expectRecords();
        }
        isHeld = held;
    }

    /** Starts the time after which the cursor counts as stalled. */
    void expectRecords() {
        expectedSinceMs = clock.monotonicMs();
    }

    boolean isStalled() {
        return clock.monotonicMs() - expectedSinceMs >= STALL_MS;
    }

    void restart(long end) {
        endOffset = end;
        isBulk = remaining() >= BULK_OFFSETS;
        expectRecords();
        pending = null;
        failure = null;
    }

    void raiseEnd(long end) {
        endOffset = Math.max(endOffset, end);
        isBulk |= remaining() >= BULK_OFFSETS;
    }

    /** Queues the fetched records that lie before the end offset. */
    void offer(FetchedRecords fetched) {
        expectRecords();
        List<LogRecord> records = fetched.records();
        long nextOffset = Math.min(fetched.nextOffset(), endOffset);
        if (nextOffset > position()) {
            pending = new FetchedRecords(partition, records.subList(0, countBefore(records, nextOffset)), nextOffset);
        }
    }

    /** Keeps the error of a fetch for the store's owner. */
    void fail(RuntimeException error) {
        failure = error;
    }

    @Nullable
    RuntimeException failure() {
        return failure;
    }

    /** Returns whether records or an error wait for the store's owner. */
    boolean hasFetched() {
        return pending != null || failure != null;
    }

    /** Offers the queued records to the store, and returns how many it took. */
    int applyPending() {
        FetchedRecords batch = Objects.requireNonNull(pending);
        replica.apply(batch);
        if (isBulk) {
            isBulk = !isAtEnd();
            replica.spill(isAtEnd());
        }
        long position = position();
        List<LogRecord> records = batch.records();
        int applied = countBefore(records, position);
        pending = position >= batch.nextOffset()
                ? null
                : new FetchedRecords(partition, records.subList(applied, records.size()), batch.nextOffset());
        return applied;
    }

    private static int countBefore(List<LogRecord> records, long offset) {
        int index = Collections.binarySearch(Lists.transform(records, LogRecord::offset), offset);
        return index >= 0 ? index : -index - 1;
    }
}
