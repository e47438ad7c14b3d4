package io.streamwright.runtime;

import io.streamwright.bytes.HeapShare;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.Truncations;
import io.streamwright.loop.Causes;
import io.streamwright.metrics.WorkerMeter;
import io.streamwright.runtime.status.HungWorkers;
import io.streamwright.task.Task;
import io.streamwright.task.input.TaskInput;
import io.streamwright.transaction.RetryPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the input queues of a worker's tasks from its consumer.
 *
 * <p>Confined to the worker's thread, except where noted. The synchronized methods are those that a hung task and the
 * worker's {@link StandIn} may call at the same time.
 */
final class WorkerInput implements TaskInput {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerInput.class);

    /** How long a busy worker whose buffer is full does not poll after it had to drop records, since it would only drop more. */
    private static final long OVERFLOW_PAUSE_MS = 250;

    /**
     * The heap budget for the buffered input records of all the worker's partitions. Once it is used up, a partition
     * may buffer more only while it holds less than this size divided by the number of partitions.
     */
    private static final long INPUT_BUFFER_BYTES = HeapShare.INPUT_OF_A_THREAD.bytes();

    private final String worker;
    private final AppServices services;
    private final LogReader reader;
    private final PartitionLookups lookups;
    private final Ownership ownership;
    private final WorkerMeter meter;
    private final RetryPolicy retries;
    private final Map<TopicPartition, ScheduledTask> byInput = new LinkedHashMap<>();

    /** The partitions whose task is not ready, or has no room. */
    private final Set<TopicPartition> paused = new HashSet<>();

    /** Whether the worker is in a blocking poll or about to enter one, so that a thread that posts it a message must wake it. */
    private final AtomicBoolean blocked = new AtomicBoolean();

    /** Null unless the worker has a thread of its own. */
    private HungWorkers.@Nullable Watch watch;

    private long lastReadMs;
    private long notBeforeMs = Long.MIN_VALUE;
    private boolean isFailurePending;

    /** Whether the last poll into a full buffer had to drop records. */
    private boolean hasOverflowed;

    WorkerInput(String worker, Engine engine, Ownership ownership, WorkerMeter meter) {
        this.worker = worker;
        this.services = engine.services();
        this.reader = engine.log().openReader(ReaderOptions.DEFAULT);
        this.lookups = engine.createLookups();
        this.ownership = ownership;
        this.meter = meter;
        this.retries = RetryPolicy.forPolls(services.settings().workers().errors());
    }

    /** From now on, the calling thread counts as hung if it does not poll. */
    void watchThread() {
        RuntimeSettings all = services.settings();
        watch = services.board().hungWorkers().watch(worker, all.maxPollIntervalMs(), all.stateDirectory());
    }

    void endWatch() {
        if (watch != null) {
            watch.close();
        }
    }

    /** Assigns the partitions of these tasks. {@link #read} pauses those of a new task until it runs. */
    synchronized void assign(List<ScheduledTask> tasks) {
        Map<TopicPartition, ScheduledTask> before = Map.copyOf(byInput);
        byInput.clear();
        for (ScheduledTask scheduled : tasks) {
            scheduled.task().inputs().queues().all().forEach(queue -> byInput.put(queue.partition(), scheduled));
        }
        paused.removeIf(partition -> !Objects.equals(before.get(partition), byInput.get(partition)));
        reader.assign(byInput.keySet());
    }

    /**
     * Polls the partitions whose tasks can accept records, and queues the records in the tasks. Returns whether any task's
     * input changed.
     *
     * @param hasMessages tells whether the worker has something else to do, and so must not wait
     */
    boolean read(Duration timeout, boolean isClosing, BooleanSupplier hasMessages) {
        long shareBytes = INPUT_BUFFER_BYTES / Math.max(1, byInput.size());
        long spareBytes = INPUT_BUFFER_BYTES;
        for (Map.Entry<TopicPartition, ScheduledTask> input : byInput.entrySet()) {
            spareBytes -= input.getValue()
                    .task()
                    .inputs()
                    .queues()
                    .queue(input.getKey())
                    .bytes();
        }
        if (hasOverflowed && spareBytes <= 0 && timeout.isZero() && nowMs() - lastReadMs < OVERFLOW_PAUSE_MS) {
            return false;
        }
        if (spareBytes <= 0) {
            hasOverflowed = false;
        }
        boolean isOpen =
                !isClosing && !isFailurePending && !services.supervisor().isPaused() && nowMs() >= notBeforeMs;
        pauseWithoutRoom(isOpen, spareBytes > 0 ? INPUT_BUFFER_BYTES : shareBytes);
        try {
            List<FetchedRecords> polled = poll(timeout, hasMessages);
            retries.succeeded();
            for (FetchedRecords fetched : polled) {
                ScheduledTask scheduled = byInput.get(fetched.partition());
                if (scheduled != null) {
                    // A poll is bounded, so one that began with room is kept whole.
                    hasOverflowed |=
                            !scheduled.task().inputs().add(fetched, spareBytes > 0 ? Long.MAX_VALUE : shareBytes);
                    scheduled.changed();
                }
            }
            return !polled.isEmpty();
        } catch (OffsetOutOfRangeException e) {
            e.offsetOutOfRangePartitions().forEach((partition, offset) -> {
                ScheduledTask scheduled = byInput.get(partition);
                if (scheduled != null) {
                    Runnable confirm =
                            scheduled.task().inputs().outOfRange(partition, offset, Truncations.epochIn(e, partition));
                    ownership.check(scheduled.memberSince(), confirm, () -> {});
                }
            });
            ownership.step(nowMs(), isClosing);
            return true;
        } catch (InterruptException e) {
            LOG.debug("worker {} was interrupted while it read", worker, e); // the next round clears and reports it
        } catch (KafkaException e) {
            pollFailed(e, isClosing);
        }
        return false;
    }

    private void pauseWithoutRoom(boolean isOpen, long maxBytes) {
        List<TopicPartition> toPause = new ArrayList<>();
        List<TopicPartition> toResume = new ArrayList<>();
        byInput.forEach((partition, scheduled) -> {
            Task task = scheduled.task();
            boolean isWanted = isOpen && task.isRunning() && task.inputs().hasRoom(partition, maxBytes);
            if (isWanted ? paused.remove(partition) : paused.add(partition)) {
                (isWanted ? toResume : toPause).add(partition);
            }
        });
        if (!toPause.isEmpty()) {
            reader.pause(toPause);
        }
        if (!toResume.isEmpty()) {
            reader.resume(toResume);
        }
    }

    /**
     * Polls the reader, with {@link #blocked} set so that a message wakes only a waiting worker. A wake-up makes the next poll
     * return nothing, so waking a busy worker for each message would keep it from reading.
     *
     * <p>No message is missed: the worker sets the flag before it checks the mailbox, and a sender posts before it
     * checks the flag.
     */
    private List<FetchedRecords> poll(Duration timeout, BooleanSupplier hasMessages) {
        blocked.set(!timeout.isZero());
        long start = meter.now();
        int records = 0;
        if (watch != null) {
            watch.pollStarted();
        }
        try {
            List<FetchedRecords> polled = reader.poll(hasMessages.getAsBoolean() ? Duration.ZERO : timeout);
            for (FetchedRecords fetched : polled) {
                records += fetched.records().size();
            }
            return polled;
        } finally {
            meter.polled(start, records);
            blocked.set(false);
            lastReadMs = nowMs();
            if (watch != null) {
                watch.pollEnded(lastReadMs);
            }
        }
    }

    /** Ends a poll that waits. Thread-safe. */
    void wakeIfBlocked() {
        if (blocked.getAndSet(false)) {
            reader.wakeup();
        }
    }

    /** Ends the current poll, or the next one. Thread-safe. */
    void wakeup() {
        reader.wakeup();
    }

    /** Schedules a retry if the error is retriable or the user's handler asks for one; otherwise shuts down. */
    private void pollFailed(KafkaException cause, boolean isClosing) {
        long nowMs = nowMs();
        OptionalLong backoffMs = retries.backoffMs(cause, nowMs);
        if (backoffMs.isPresent()) {
            LOG.warn("worker {} reads again in {} ms: {}", worker, backoffMs.getAsLong(), cause.toString());
            notBeforeMs = nowMs + backoffMs.getAsLong();
            return;
        }
        var failure =
                new StreamsException("worker " + worker + " cannot read its inputs: " + Causes.message(cause), cause);
        if (isFailurePending) {
            LOG.debug("worker {} has failed to read again", worker, failure);
            return;
        }
        isFailurePending = true;
        int memberSince = byInput.values().stream()
                .mapToInt(ScheduledTask::memberSince)
                .min()
                .orElseGet(ownership::memberSince);
        ownership.check(memberSince, () -> handleFailure(failure), () -> {
            isFailurePending = false;
            Ownership.ignore(failure);
        });
        ownership.step(nowMs, isClosing);
    }

    private void handleFailure(StreamsException failure) {
        isFailurePending = false;
        if (services.supervisor().shouldRetry(failure)) {
            long backoffMs = services.settings().workers().retryBackoffMs();
            LOG.warn("worker {} reads again in {} ms", worker, backoffMs, failure);
            notBeforeMs = nowMs() + backoffMs;
        }
    }

    long lastReadMs() {
        return lastReadMs;
    }

    /** Returns the end of the backoff after a failed poll; in the past if there is none. */
    long notBeforeMs() {
        return notBeforeMs;
    }

    private long nowMs() {
        return services.clock().monotonicMs();
    }

    @Override
    public synchronized void seek(TopicPartition partition, long offset) {
        reader.seek(partition, offset);
    }

    @Override
    public synchronized OptionalLong lag(TopicPartition partition) {
        return reader.lag(partition);
    }

    @Override
    public PartitionLookups lookups() {
        return lookups;
    }

    void close() {
        reader.close();
    }
}
