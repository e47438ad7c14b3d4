package io.streamwright.task.input;

import com.google.common.collect.Iterables;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.Prefetch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Records of one input partition that are fetched and not yet processed. Only the first one is deserialized.
 *
 * <p>During a hand-over, the queue refills itself from memory whenever it runs empty. Only its first batch can therefore
 * have records without offsets.
 *
 * <p>Confined to the task's thread.
 */
public final class InputQueue {
    private static final int PREFETCHED_RECORDS = 64;
    private static final long NOT_HANDED = -1;

    private final TopicPartition partition;
    private final InputSource node;
    private InputSource source;
    // Keeps the fetched lists, to avoid copying each record.
    private final ArrayDeque<Batch> fetched = new ArrayDeque<>();
    private Batch firstBatch = new Batch(List.of(), 0);
    private int nextInFirst;
    private long bytes;
    private int size;
    private InputLimits limits = InputLimits.NONE;
    private boolean isSuspended;

    /** The number of records at the back of the queue that are beyond its limit. */
    private int hidden;

    /**
     * The number of records at the front of the queue whose keys {@link #lookAhead} has already returned for
     * prefetching from the stores.
     */
    private int lookedAhead;

    private long partitionTime;
    private long fetchedOffset;
    private long handedRecords;
    private @Nullable Supplier<List<LogRecord>> handOver;
    private long handOverAfterOffset;

    /** The consumed offset while the first batch is one that was handed over. */
    private long offsetBeforeHanded = NOT_HANDED;

    private long addedRecords;
    private long addedPayloadBytes;
    private @Nullable KeptInput kept;
    private @Nullable Watcher watcher;
    private @Nullable Consumer<LogRecord> arrivals;
    private @Nullable AheadRecords ahead;
    private boolean judgesUnmarked;
    private boolean mayHaveMarks;
    private final NextPunctual nextPunctual = new NextPunctual();
    private final BooleanSupplier isPunctualQueued = this::isPunctualQueued;

    public InputQueue(TopicPartition partition, InputSource source) {
        this.partition = partition;
        this.node = source;
        this.source = source;
    }

    public TopicPartition partition() {
        return partition;
    }

    public InputSource source() {
        return source;
    }

    /** Returns the source node, without any wrapper. */
    public InputSource node() {
        return node;
    }

    /** Puts a wrapper in the place of the {@link #source}. */
    public void replaceSource(InputSource wrapper) {
        source = wrapper;
    }

    /** Shows each record to a watcher before it is taken, after any earlier watcher. */
    public void watch(Watcher added) {
        Watcher earlier = watcher;
        watcher = earlier == null
                ? added
                : (raw, key) -> {
                    earlier.taking(raw, key);
                    added.taking(raw, key);
                };
    }

    /** Shows each fetched record to a listener, before any record of its batch is taken. Call it at most once. */
    public void watchArrivals(Consumer<LogRecord> listener) {
        arrivals = listener;
    }

    /**
     * Sets the rule for records that are ahead of the wall clock; null lets the partition time follow every record without a mark.
     *
     * @param isSource false if only the application writes the topic and it has a watermark. Then the rule only orders marked records
     * @param isOwnTopic whether the application writes the topic, whose records may then have an {@link AheadMark}
     */
    public void judgeAheadBy(@Nullable AheadRecords rule, boolean isSource, boolean isOwnTopic) {
        ahead = rule;
        judgesUnmarked = isSource;
        mayHaveMarks = isOwnTopic;
    }

    /** Returns the number of records that may be processed. */
    public int size() {
        return size - hidden;
    }

    /** Returns the number of records that wait for a higher limit. */
    public int hidden() {
        return hidden;
    }

    public InputLimits limits() {
        return limits;
    }

    public void limitBy(InputLimits next) {
        limits = next;
        countHidden();
    }

    /** Returns whether a {@link Restriction} hides all records, whatever the limits. */
    public boolean isSuspended() {
        return isSuspended;
    }

    void suspend(boolean suspends) {
        isSuspended = suspends;
        countHidden();
    }

    private long limit() {
        return isSuspended ? 0 : limits.limitOf(partition);
    }

    public boolean isAtLimit() {
        return consumedOffset() >= limit();
    }

    private void countHidden() {
        long limit = limit();
        hidden = limit >= fetchedOffset
                ? 0
                : (int) fetched.stream()
                        .flatMap(batch -> batch.records.stream())
                        .skip(nextInFirst)
                        .filter(record -> record.offset() >= limit)
                        .count();
    }

    /** Returns the highest timestamp processed, except as {@link AheadRecords} or an {@link AheadMark} holds it back; -1 before the first. */
    public long partitionTime() {
        return partitionTime;
    }

    /** Undoes the advance of the partition time by a record that was skipped. */
    public void resetPartitionTime(long earlier) {
        partitionTime = earlier;
    }

    /** Discards the queued records and continues at an offset. */
    public void reset(long offset, long partitionTime) {
        fetched.clear();
        firstBatch = new Batch(List.of(), 0);
        bytes = 0;
        nextInFirst = 0;
        size = 0;
        hidden = 0;
        lookedAhead = 0;
        nextPunctual.clear();
        fetchedOffset = offset;
        offsetBeforeHanded = NOT_HANDED;
        this.partitionTime = partitionTime;
        keepFrom(offset);
    }

    /** Keeps processed records for {@link #requeue} for a while, from the rewind on that must follow. */
    public void keepProcessed(long maxBytes) {
        if (kept == null) {
            kept = new KeptInput(maxBytes);
        }
        kept.renew();
    }

    /** Notes that a commit starts at the consumed offset. */
    public void sealed() {
        if (kept != null) {
            keepFrom(consumedOffset());
        }
    }

    private void keepFrom(long offset) {
        if (kept != null && !kept.startAt(offset)) {
            kept = null;
        }
    }

    /** Puts the processed records from an offset on back into the queue. Returns false if they were not kept. */
    boolean requeue(long offset, long earlierPartitionTime) {
        KeptInput processed = kept;
        List<LogRecord> records = processed == null ? null : processed.from(offset);
        if (processed == null || records == null) {
            return false;
        }
        if (size > 0) {
            Batch started = fetched.remove();
            fetched.addFirst(new Batch(
                    new ArrayList<>(started.records.subList(nextInFirst, started.records.size())), started.bytes));
        }
        if (!records.isEmpty()) {
            fetched.addFirst(new Batch(records, processed.bytes()));
            size += records.size();
            bytes += processed.bytes();
        }
        firstBatch = fetched.isEmpty() ? firstBatch : fetched.element();
        nextInFirst = 0;
        lookedAhead = 0;
        nextPunctual.clear();
        partitionTime = earlierPartitionTime;
        countHidden();
        keepFrom(offset);
        return true;
    }

    /** Returns the estimated heap size of the batches that are not fully processed. */
    public long bytes() {
        return bytes;
    }

    /**
     * Queues fetched records until their estimated heap size reaches {@code maxBytes}, including the record that
     * reaches it, and always the first.
     *
     * @return the offset to fetch next, which is that of the first record left out, if any
     */
    public long add(FetchedRecords records, long maxBytes) {
        List<LogRecord> all = records.records();
        int count = append(all, maxBytes);
        if (arrivals != null) {
            all.subList(0, count).forEach(arrivals);
        }
        fetchedOffset =
                count == all.size() ? records.nextOffset() : all.get(count).offset();
        countHidden();
        if (handOver != null) {
            refill(handOver);
        }
        return fetchedOffset;
    }

    private int append(List<LogRecord> all, long maxBytes) {
        int count = 0;
        long added = 0;

        while (count < all.size() && (count == 0 || added < maxBytes)) {
            LogRecord record = all.get(count++);
            long payload = RecordBytes.payload(record.key(), record.value(), record.headers());
            addedPayloadBytes += payload;
            added += payload + RecordBytes.overhead(record.headers());
        }
        addedRecords += count;

        boolean whole = count == all.size();
        if (count > 0) {
            fetched.add(new Batch(whole ? all : new ArrayList<>(all.subList(0, count)), added));
            firstBatch = fetched.element();
            size += count;
            bytes += added;
        }
        return count;
    }

    /** Takes batches from memory once the topic is consumed up to an offset. */
    public void startHandOver(long afterOffset, Supplier<List<LogRecord>> batches) {
        handOver = batches;
        handOverAfterOffset = afterOffset;
        refill(batches);
    }

    private void refill(Supplier<List<LogRecord>> batches) {
        if (size == 0 && fetchedOffset >= handOverAfterOffset && append(batches.get(), Long.MAX_VALUE) > 0) {
            offsetBeforeHanded = fetchedOffset;
            kept = null; // after a rewind, these come through the topic
        }
    }

    /** Removes the unprocessed records of the last batch from memory, and returns their number. */
    public int endHandOver() {
        handOver = null;
        if (!hasHandedRecords()) {
            return 0;
        }
        int unprocessed = firstBatch.records.size() - nextInFirst;
        size -= unprocessed;
        lookedAhead = 0;
        nextPunctual.clear();
        removeFirstBatch();
        return unprocessed;
    }

    public boolean hasHandedRecords() {
        return offsetBeforeHanded != NOT_HANDED;
    }

    /** Returns how many records were ever consumed from memory. With the consumed offset, that is the task's position. */
    public long handedRecords() {
        return handedRecords + (hasHandedRecords() ? nextInFirst : 0);
    }

    /** Sets the {@link #handedRecords} after a {@link #reset}. */
    public void setHandedRecords(long count) {
        handedRecords = count;
    }

    /** Returns how many records were ever queued, including those that were fetched again after an abort. */
    public long addedRecords() {
        return addedRecords;
    }

    /** Returns the size of the keys, values and headers of the {@link #addedRecords}. */
    public long addedPayloadBytes() {
        return addedPayloadBytes;
    }

    /** Returns the next record without removing it, or null if there is none. Skips records that the source drops. */
    @Nullable
    public Record<@Nullable Object, @Nullable Object> peek() {
        while (firstBatch.head == null && size > hidden) {
            if (nextInFirst % PREFETCHED_RECORDS == 0 && size >= Prefetch.MIN_BATCH) {
                firstBatch.prefetch(nextInFirst);
            }
            LogRecord raw = kept == null ? first() : KeptInput.copyOf(first());
            Header mark = mayHaveMarks ? AheadMark.on(raw) : null;
            if (mark != null) {
                raw = AheadMark.removeFrom(raw);
            }
            firstBatch.rawHead = raw;
            firstBatch.head = source.decode(partition, raw, partitionTime);
            if (firstBatch.head == null) {
                drop();
            } else {
                long timestamp = firstBatch.head.timestamp();
                long judgedMs = ahead == null ? timestamp : ahead.admit(timestamp, isPunctualQueued);
                long timeMs = judgesUnmarked ? judgedMs : timestamp;
                if (mark != null) {
                    timeMs = Math.min(timestamp, AheadMark.writersTimeMs(mark));
                }
                firstBatch.headTimeMs = timeMs;
                firstBatch.headTimestamp = timestamp;
                firstBatch.isHeadHeld = timeMs != timestamp && ahead != null && ahead.isAhead(timestamp);
            }
        }
        return size > hidden ? firstBatch.head : null;
    }

    private boolean isPunctualQueued() {
        return nextPunctualMs() != TaskTime.UNKNOWN;
    }

    private long nextPunctualMs() {
        return nextPunctual.find(
                queued(),
                size,
                record -> source.previewTimestamp(partition, KeptInput.copyOf(record), partitionTime),
                Objects.requireNonNull(ahead)::isAhead);
    }

    private Iterable<LogRecord> queued() {
        return Iterables.concat(Iterables.transform(
                fetched,
                batch -> batch.records.subList(batch.equals(firstBatch) ? nextInFirst : 0, batch.records.size())));
    }

    /**
     * Returns the timestamp by which the record that {@link #peek} returned is ordered among other partitions. For a held record
     * it is that of the next punctual one. With its own, the records behind it would wait until the other partitions have made them late.
     */
    public long nextTimestamp() {
        long punctualMs = firstBatch.isHeadHeld ? nextPunctualMs() : TaskTime.UNKNOWN;
        return punctualMs == TaskTime.UNKNOWN ? firstBatch.headTimestamp : punctualMs;
    }

    /** Returns the time to which the record that {@link #peek} returned advances the partition, if it is higher. */
    public long nextTimeMs() {
        return firstBatch.headTimeMs;
    }

    /** Returns the serialized form of the record that {@link #peek} returned. */
    public LogRecord nextRaw() {
        return Objects.requireNonNull(firstBatch.rawHead);
    }

    /** Returns whether {@link #peek} would deserialize nothing, and so call no exception handler. */
    boolean isPeeked() {
        return size == hidden || firstBatch.head != null;
    }

    /** Takes the record that {@link #peek} returned. */
    public Record<@Nullable Object, @Nullable Object> take() {
        Record<@Nullable Object, @Nullable Object> taken = firstBatch.head;
        if (taken == null) {
            throw new IllegalStateException("nothing to take from " + partition);
        }
        if (watcher != null) {
            watcher.taking(nextRaw(), taken.key());
        }
        partitionTime = Math.max(partitionTime, firstBatch.headTimeMs);
        firstBatch.head = null;
        firstBatch.isHeadHeld = false;
        drop();
        return taken;
    }

    /**
     * Returns whether the next record's store entries were already prefetched, because the last {@link #lookAhead}
     * included that record.
     */
    public boolean hasLookedAhead() {
        return lookedAhead > 0;
    }

    /**
     * Returns the serialized, non-null keys of up to {@code maxRecords} records at the front of the queue, so that
     * their store entries can be prefetched. The records stay queued.
     */
    public List<byte[]> lookAhead(int maxRecords) {
        lookedAhead = Math.min(size, maxRecords);
        List<byte[]> keys = new ArrayList<>(lookedAhead);
        Iterator<Batch> batches = fetched.iterator();
        int start = nextInFirst;
        for (int left = lookedAhead; left > 0; start = 0) {
            List<LogRecord> records = batches.next().records;
            for (int index = start; index < records.size() && left > 0; index++, left--) {
                byte[] key = records.get(index).key();
                if (key != null) {
                    keys.add(key);
                }
            }
        }
        return keys;
    }

    /** Returns the offset to commit. All records before it are processed. */
    public long consumedOffset() {
        if (hasHandedRecords()) {
            return offsetBeforeHanded;
        }
        return size > 0 ? first().offset() : fetchedOffset;
    }

    /** Returns the offset to fetch next. */
    long fetchedOffset() {
        return fetchedOffset;
    }

    private LogRecord first() {
        return firstBatch.records.get(nextInFirst);
    }

    private void drop() {
        if (kept != null) {
            kept.add(first());
        }
        size--;
        lookedAhead = Math.max(0, lookedAhead - 1);
        nextPunctual.headRemoved();
        if (++nextInFirst == firstBatch.records.size()) {
            removeFirstBatch();
            if (handOver != null) {
                refill(handOver);
            }
        }
    }

    private void removeFirstBatch() {
        if (hasHandedRecords()) {
            handedRecords += nextInFirst;
            offsetBeforeHanded = NOT_HANDED;
        }
        bytes -= fetched.remove().bytes;
        firstBatch = fetched.isEmpty() ? new Batch(List.of(), 0) : fetched.element();
        nextInFirst = 0;
    }

    /** Sees the records of a queue. Its exception fails the task without a record handler. */
    public interface Watcher {
        /** Takes a record with its deserialized key. */
        void taking(LogRecord raw, @Nullable Object key);
    }

    private static final class Batch {
        private final List<LogRecord> records;
        private final long bytes;

        /**
         * The queue's next record, once it is deserialized. It is kept here because a batch is short-lived: storing a
         * reference into an old object costs a memory fence with G1.
         */
        private @Nullable Record<@Nullable Object, @Nullable Object> head;

        private @Nullable LogRecord rawHead;
        private long headTimeMs;
        private long headTimestamp;
        private boolean isHeadHeld;

        /** Keeps the compiler from removing the reads of {@link #prefetch}. */
        @SuppressWarnings("UnusedVariable")
        private int prefetchedSum;

        Batch(List<LogRecord> records, long bytes) {
            this.records = records;
            this.bytes = bytes;
        }

        /** Pulls the next records into the CPU cache, which they have left since a large poll. */
        void prefetch(int first) {
            int sum = 0;
            for (int index = first; index < Math.min(records.size(), first + PREFETCHED_RECORDS); index++) {
                LogRecord record = records.get(index);
                sum += Prefetch.array(record.key()) + Prefetch.array(record.value());
            }
            prefetchedSum = sum;
        }
    }
}
