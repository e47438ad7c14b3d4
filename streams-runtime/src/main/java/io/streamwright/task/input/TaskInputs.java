package io.streamwright.task.input;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.processor.TaskId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills a task's input queues with fetched records, and keeps the consumer's positions consistent with them.
 *
 * <p>If the next offset of a partition is out of range, the queued records are processed first. Then the task continues
 * at the source's reset offset and logs the gap, or fails if the source has no reset policy. A former leader says
 * the same of its successor's offsets, so the task reads on if the log refutes the report.
 *
 * <p>Confined to the task's thread.
 */
public final class TaskInputs {
    private static final Logger LOG = LoggerFactory.getLogger(TaskInputs.class);

    private final TaskId task;
    private final InputQueues queues;
    private final Map<InputQueue, GapFinder> finders;
    private final StartOffsets startOffsets;
    private final InputTopicIds topicIds;
    private final TaskInput input;
    private final int maxBufferedRecords;
    private final Map<TopicPartition, Gap> lost = new HashMap<>();
    /** The lookups of the offsets at which lost partitions continue. */
    private final Map<TopicPartition, CompletableFuture<Long>> resets = new HashMap<>();

    private final Set<TopicPartition> lagging = new HashSet<>();

    /** The offset up to which each partition's gaps are counted, since a rewind meets them again. */
    private final Map<TopicPartition, Long> countedOffsets = new HashMap<>();

    private long lostOffsets;
    private long handedRecords;

    public TaskInputs(
            TaskId task,
            InputQueues queues,
            Supplier<GapFinder> newFinder,
            StartOffsets startOffsets,
            TaskInput input,
            int maxBufferedRecords) {
        this.task = task;
        this.queues = queues;
        this.finders = Maps.toMap(queues.all(), _ -> newFinder.get());
        this.startOffsets = startOffsets;
        this.topicIds = new InputTopicIds(queues, input.lookups(), startOffsets::isChosen);
        this.input = input;
        this.maxBufferedRecords = maxBufferedRecords;
    }

    public InputQueues queues() {
        return queues;
    }

    public PartitionLookups lookups() {
        return input.lookups();
    }

    public StartOffsets startOffsets() {
        return startOffsets;
    }

    public InputTopicIds topicIds() {
        return topicIds;
    }

    /** Starts the lookups of an opening task, and returns a future after whose completion a rewind does not block. */
    public Future<?> prepare(Set<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> committed) {
        return CompletableFuture.allOf(
                topicIds.prepare(committed), startOffsets.prepare(Sets.difference(partitions, committed.keySet())));
    }

    /**
     * Returns whether a partition can be read, and its queue is below the limit in bytes and below half of that in records. The next poll
     * adds all that it brings, so a queue that waited for the full limit would often hold twice as many.
     */
    public boolean hasRoom(TopicPartition partition, long maxBytes) {
        InputQueue queue = queues.queue(partition);
        return 2L * (queue.size() + queue.hidden()) < maxBufferedRecords
                && queue.bytes() < maxBytes
                && !lost.containsKey(partition);
    }

    /**
     * Queues fetched records until their queue has {@code maxBytes}, and at least one. The rest is dropped and fetched again later.
     *
     * @return whether all were queued
     */
    public boolean add(FetchedRecords fetched, long maxBytes) {
        TopicPartition partition = fetched.partition();
        InputQueue queue = queues.queue(partition);

        long fromOffset = queue.fetchedOffset();
        topicIds.fetched(partition, fromOffset);
        long nextOffset = queue.add(fetched, maxBytes - queue.bytes());
        if (nextOffset != fetched.nextOffset()) {
            input.seek(partition, nextOffset);
        }
        if (input.lag(partition).orElse(0) > 0) {
            lagging.add(partition);
        } else {
            lagging.remove(partition);
        }
        Objects.requireNonNull(finders.get(queue))
                .fetched(
                        fetched,
                        fromOffset,
                        queue.partitionTime(),
                        nextOffset == fetched.nextOffset() && !lagging.contains(partition));
        return nextOffset == fetched.nextOffset();
    }

    /** Returns whether a partition had more records on the log at its last fetch, and may read them. */
    public boolean isLagging() {
        return !lagging.isEmpty()
                && lagging.stream()
                        .anyMatch(partition -> queues.queue(partition).hidden() == 0);
    }

    /** Returns whether a record is queued and no partition has to be waited for. */
    public boolean mayProcess(long nowMs) {
        return queues.mayProcess(nowMs, input::lag);
    }

    /** Returns how many offsets of a partition are not fetched yet; empty if that is not known. */
    public OptionalLong lag(InputQueue queue) {
        return input.lag(queue.partition());
    }

    /** Returns a check of whether the records that the partitions have now, as far as the reader knows, are consumed. */
    public BooleanSupplier noteEndOffsets() {
        Map<InputQueue, Long> endOffsets = new HashMap<>();
        return () -> {
            boolean isConsumed = true;
            for (InputQueue queue : queues.all()) {
                lag(queue).ifPresent(lag -> endOffsets.putIfAbsent(queue, queue.fetchedOffset() + lag));
                isConsumed &= queue.consumedOffset() >= endOffsets.getOrDefault(queue, Long.MAX_VALUE);
            }
            return isConsumed;
        };
    }

    /** Returns a partition to its committed offset: from memory if its queue has kept the records, or else by a seek. */
    public void rewind(InputQueue queue, long offset, long partitionTime) {
        if (lost.containsKey(queue.partition()) || !queue.requeue(offset, partitionTime)) {
            seek(queue, offset, partitionTime);
        }
    }

    /** Drops the queued records of a partition and continues reading at an offset. */
    public void seek(InputQueue queue, long offset, long partitionTime) {
        lost.remove(queue.partition());
        resets.remove(queue.partition());
        lagging.remove(queue.partition());
        queue.reset(offset, partitionTime);
        input.seek(queue.partition(), offset);
    }

    /**
     * Stops reading a partition whose next offset the log no longer has.
     *
     * @param leaderEpoch that of the last record read, if a broker says that its log diverges, so that the offset may be that of another record
     * @return to be run once it is certain that no later owner of the task has consumed and purged the records
     */
    public Runnable outOfRange(TopicPartition partition, long offset, OptionalInt leaderEpoch) {
        CompletableFuture<Boolean> isRefuted = input.lookups().refutesOutOfRange(partition, offset, leaderEpoch);
        var gap = new Gap(offset, isRefuted, false);
        lost.put(partition, gap);
        topicIds.outOfRange(partition);
        return () -> lost.replace(partition, gap, new Gap(offset, isRefuted, true));
    }

    /**
     * Resets the offset of each out-of-range partition whose queue is empty, once its new offset is known.
     *
     * @throws StreamsException if the source has no reset policy, or a partition is read at the position of a deleted topic
     */
    public void skipGaps() {
        topicIds.check();
        if (lost.isEmpty()) {
            return;
        }
        Map.copyOf(lost).forEach((partition, gap) -> {
            InputQueue queue = queues.queue(partition);
            if (!gap.isConfirmed() || !gap.isRefuted().isDone()) {
                return;
            }
            if (PartitionLookups.resultOf(gap.isRefuted())) {
                LOG.warn(
                        "task {} fetches offset={} of {} again: a former leader lacks it",
                        task,
                        gap.offset(),
                        partition);
                lost.remove(partition);
            } else if (queue.size() == 0 && !(queue.isSuspended() && queue.hidden() > 0)) {
                CompletableFuture<Long> reset =
                        resets.computeIfAbsent(partition, _ -> lookUpReset(partition, gap.offset()));
                if (reset.isDone()) {
                    lost.remove(partition);
                    resets.remove(partition);
                    goOn(queue, gap.offset(), PartitionLookups.resultOf(reset));
                }
            }
        });
    }

    private CompletableFuture<Long> lookUpReset(TopicPartition partition, long offset) {
        if (startOffsets.isChosen(partition)) {
            return startOffsets.again(partition);
        }
        return startOffsets.held(partition).thenApply(held -> {
            throw new StreamsException(
                    "the next offset of topic=" + partition.topic() + " partition="
                            + partition.partition() + " is offset=" + offset + ", but the log holds " + held
                            + " only: the records between are lost. Give the source an AutoOffsetReset, or set"
                            + " consumer.auto.offset.reset, to continue without them",
                    new OffsetOutOfRangeException(Map.of(partition, offset)));
        });
    }

    private void goOn(InputQueue queue, long offset, long next) {
        TopicPartition partition = queue.partition();
        LOG.warn(
                "task {} continues at offset={} of {}: offset={} is not on the log any more, lost={}",
                task,
                next,
                partition,
                offset,
                Math.max(0, next - offset));
        lostOffsets += Math.max(0, next - Math.max(offset, countedOffsets.getOrDefault(partition, 0L)));
        countedOffsets.put(partition, next);
        topicIds.reset(partition);
        seek(queue, next, queue.partitionTime());
    }

    /** Returns how many offsets the task has skipped because the log no longer had them. */
    public long lostOffsets() {
        return lostOffsets;
    }

    /** Counts committed input records that came from memory. */
    public void countHandedRecords(long records) {
        handedRecords += records;
    }

    public long handedRecords() {
        return handedRecords;
    }

    private record Gap(long offset, CompletableFuture<Boolean> isRefuted, boolean isConfirmed) {}
}
