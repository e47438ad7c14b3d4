package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.UpstreamSample.WriterState;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The watermark of one partition of a repartition topic: the event time up to which all upstream tasks have written it.
 *
 * <p>A watermark applies once the task has consumed up to the end offset that was read with it. An idle upstream task
 * counts as having reached the time that this task's inputs had {@link TimeSettings#idleMs} earlier. That time is kept
 * per input, so that an input with unrelated timestamps, such as a table, cannot raise this partition's watermark.
 *
 * <p>Confined to the task's thread.
 */
final class InputWatermark {
    /**
     * The maximum size of the queue of watermarks not yet applied, and of the history of input times. At the limit
     * entries are replaced or thinned out, which only delays the watermark.
     */
    private static final int MAX_ENTRIES = 4_096;

    private final List<InputQueue> queues;
    private final InputQueue queue;
    private final int index;
    private final boolean mayBeShifted;

    /**
     * The history of the highest event time known for each input partition, keyed by the monotonic time at which
     * upstream progress was read. It determines the event time that an idle upstream task counts as having reached.
     */
    private final NavigableMap<Long, long[]> frontiers = new TreeMap<>();

    private final Deque<Mark> pending = new ArrayDeque<>();

    private Mark applied;
    private long writtenMs = SavedTimes.NONE;
    private boolean neverWritten;

    /**
     * The delay of results that upstream operators hold back, such as the unmatched results of a left join. After a
     * record with timestamp t, results can still arrive from {@code t - heldBackMs} on.
     */
    private long heldBackMs;

    /**
     * Restores the watermark of one input partition from the committed offset metadata, {@code saved}.
     *
     * @param queues the queues of all input partitions of the task
     * @param index the position of this partition in {@code queues}
     * @param mayBeShifted whether upstream tasks may write other timestamps than they read
     */
    InputWatermark(List<InputQueue> queues, int index, boolean mayBeShifted, SavedTimes saved) {
        this.queues = queues;
        this.queue = queues.get(index);
        this.index = index;
        this.mayBeShifted = mayBeShifted;
        this.applied = new Mark(
                0,
                queues.stream().mapToLong(other -> saved.get(limitKey(other))).toArray(),
                saved.get(floorKey()));
    }

    /**
     * Returns the cap that this watermark puts on stream time for records of the task's input partition with index
     * {@code input}.
     */
    long limitMs(int input) {
        return applied.limitsMs[input];
    }

    long floorMs() {
        return applied.floorMs;
    }

    /**
     * Returns whether the repartition topic has never had a record, and the upstream tasks that write it have no unread
     * input.
     */
    boolean isUnused() {
        return neverWritten && queue.partitionTime() == SavedTimes.NONE && isSettled();
    }

    void update(UpstreamSample sample) {
        TopicWriters writers = sample.writers().get(queue.partition().topic());
        if (writers == null || !sample.endOffsets().containsKey(queue.partition())) {
            return; // the sample is older than this task
        }
        writtenMs = Math.min(writers.watermarkMs(), writers.maxTimestamp());
        neverWritten = writers.neverWritten();
        heldBackMs = writers.heldBackMs();
        noteFrontier(sample);

        Mark last = pending.isEmpty() ? applied : pending.getLast();
        long[] limitsMs = new long[queues.size()];
        Arrays.setAll(limitsMs, input -> Math.max(last.limitsMs[input], slowestMs(writers, input)));
        long floorMs = Math.max(last.floorMs, Math.min(limitsMs[index], writers.fastestMs()));
        if (floorMs > last.floorMs || !Arrays.equals(limitsMs, last.limitsMs)) {
            if (pending.size() == MAX_ENTRIES) {
                pending.removeLast();
            }
            pending.add(new Mark(sample.endOffset(queue.partition()), limitsMs, floorMs));
        }
    }

    private void noteFrontier(UpstreamSample sample) {
        long[] frontier = IntStream.range(0, queues.size())
                .mapToLong(input -> Math.max(reachedMs(input), leadingMs(sample, input)))
                .toArray();
        if (frontiers.isEmpty()
                || !Arrays.equals(frontier, frontiers.lastEntry().getValue())) {
            frontiers.put(sample.timeMs(), frontier);
        }
        if (frontiers.size() > MAX_ENTRIES) {
            // Without every second entry, a look-up finds an earlier frontier, which is safe.
            List<Long> times = List.copyOf(frontiers.keySet());
            for (int position = 1; position < times.size() - 1; position += 2) {
                frontiers.remove(times.get(position));
            }
        }
    }

    /** Returns the time of an input partition, minus the delay of the results that this one may still get. */
    private long reachedMs(int input) {
        return LongMath.saturatedSubtract(queues.get(input).partitionTime(), heldBackMs);
    }

    /** Like {@link #reachedMs}, but for the newest record that was written to any partition of the input's topic. */
    private long leadingMs(UpstreamSample sample, int input) {
        long leadingMs = sample.writersOf(queues.get(input).partition().topic()).leadingMs();
        return input == index ? leadingMs : LongMath.saturatedSubtract(leadingMs, heldBackMs);
    }

    private long slowestMs(TopicWriters writers, int input) {
        long newestInputMs = writers.inputTimeMs();
        long slowestMs = Long.MAX_VALUE;
        for (WriterState writer : writers.slowest()) {
            Map.Entry<Long, long[]> idle = frontiers.floorEntry(writer.idleAtMs());
            long assumedMs = idle == null ? SavedTimes.NONE : idleTimeMs(writer, idle.getValue()[input], newestInputMs);
            slowestMs = Math.min(slowestMs, Math.max(writer.limitMs(), assumedMs));
        }
        return slowestMs;
    }

    /**
     * Returns the event time that a silent writer counts as having reached. One that filters or buffers live input stays
     * as far behind as that input is. If timestamps may be shifted, only its distance from the newest input is known.
     */
    private long idleTimeMs(WriterState writer, long frontierMs, long newestInputMs) {
        if (!writer.hasRecentInput()) {
            return frontierMs;
        }
        return mayBeShifted
                ? LongMath.saturatedSubtract(frontierMs, Math.max(0, newestInputMs - writer.inputTimeMs()))
                : Math.min(frontierMs, LongMath.saturatedSubtract(writer.inputTimeMs(), heldBackMs));
    }

    boolean canAdvance() {
        return !pending.isEmpty() && pending.element().endOffset <= queue.consumedOffset();
    }

    void advance() {
        while (canAdvance()) {
            applied = pending.remove();
        }
    }

    /**
     * Returns whether the watermark cannot advance further without new input. It has then reached every record that
     * this task has processed or upstream tasks have reported, minus {@link #heldBackMs}.
     */
    boolean isSettled() {
        return pending.isEmpty()
                && limitMs(index) >= writtenMs
                && IntStream.range(0, queues.size()).allMatch(input -> limitMs(input) >= reachedMs(input));
    }

    /**
     * Adds this watermark's state for the input partition with index {@code input} to {@code saved}, which is committed
     * as that partition's offset metadata.
     */
    void save(int input, SavedTimes saved) {
        saved.put(limitKey(queues.get(input)), limitMs(input));
        if (input == index) {
            saved.put(floorKey(), floorMs());
        }
    }

    private String floorKey() {
        return "floor/" + queue.partition().topic();
    }

    private String limitKey(InputQueue other) {
        return "limit/" + queue.partition().topic() + "/" + other.partition().topic();
    }

    private record Mark(long endOffset, long[] limitsMs, long floorMs) {}
}
