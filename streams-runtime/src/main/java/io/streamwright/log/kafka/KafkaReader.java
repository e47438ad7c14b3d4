package io.streamwright.log.kafka;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogReader;
import io.streamwright.log.ReaderOptions;
import io.streamwright.log.kafka.access.AclFailures;
import io.streamwright.loop.Owner;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records with a consumer that has no group.
 *
 * <p>Tracks positions itself, because the consumer's may lag behind a seek and querying them can block.
 *
 * <p>Confined to the reading thread, except for {@link #wakeup} and {@link #closeFromOutside}.
 */
final class KafkaReader implements LogReader {
    private final ReaderConsumers consumers;
    private final String clientId;
    private final ReaderOptions.Purpose purpose;
    private final AclFailures acls;
    private final boolean intercepted;
    private final DeletedTopics deletedTopics;
    private final PollLimits limits;
    private final Runnable onClose;
    /**
     * Receives a permit on each {@code wakeup()}. A poll waits on it while no partition is assigned, when the consumer
     * cannot be polled.
     */
    private final Semaphore wakeups = new Semaphore(0);

    private final Owner owner = new Owner("reader of Kafka");
    private final Set<TopicPartition> assigned = new HashSet<>();
    private final Set<TopicPartition> paused = new HashSet<>();
    /**
     * The next offset to read in each partition for which {@code seek} was called. Only these are assigned to the
     * consumer, which would try to reset the offsets of the others.
     */
    private final Map<TopicPartition, Long> positions = new HashMap<>();

    /**
     * The partitions with a position that the consumer has yet to be given. It gets them together before it is next
     * used, because each change of its assignment costs time and a log line in proportion to all partitions.
     */
    private final Set<TopicPartition> added = new HashSet<>();

    /** The assigned partitions from which something was fetched. */
    private final Set<TopicPartition> read = new HashSet<>();

    private final Map<TopicPartition, Long> stableEnds = new HashMap<>();
    private boolean assignmentChanged;
    // Volatile: set by the owner, read when client instance ids are fetched.
    private volatile boolean running;
    // Volatile: set by the thread that closes the log, read by the owner.
    private volatile boolean closed;

    /**
     * Creates a reader without partitions.
     *
     * @param consumers read-committed, without a group or reset policy; closed with the reader
     * @param config the main consumer's settings
     */
    KafkaReader(
            ReaderConsumers consumers,
            Map<String, Object> config,
            PollLimits limits,
            ReaderOptions.Purpose purpose,
            DeletedTopics deletedTopics,
            Runnable onClose) {
        this.consumers = consumers;
        this.clientId = String.valueOf(config.get(ConsumerConfig.CLIENT_ID_CONFIG));
        this.purpose = purpose;
        this.acls = AclFailures.of(config);
        this.intercepted = config.containsKey(ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG);
        this.deletedTopics = deletedTopics;
        this.limits = limits;
        this.onClose = onClose;
    }

    String clientId() {
        return clientId;
    }

    /** Returns whether the named thread uses this reader for the given purpose. Thread-safe. */
    boolean isUsedBy(String threadName, ReaderOptions.Purpose use) {
        return purpose == use && owner.isThread(threadName);
    }

    /** Returns whether the consumer has partitions; otherwise it contacts no broker. Thread-safe. */
    boolean isRunning() {
        return running && consumer().isPresent();
    }

    /** Returns the consumer's client instance id. Thread-safe. */
    Uuid instanceId(Duration timeout) {
        return consumers.instanceId(timeout);
    }

    /** Returns the consumer that fetches, for its thread-safe calls only. Thread-safe. */
    Optional<Consumer<byte[], byte[]>> consumer() {
        return consumers.activeIfOpen();
    }

    /** Returns the metrics of each consumer. Thread-safe. */
    List<Map<MetricName, ? extends Metric>> metrics() {
        return Lists.transform(consumers.all(), Consumer::metrics);
    }

    /** Returns whether a broker has throttled a fetch within the window of the consumer's metrics. Thread-safe. */
    boolean isThrottled() {
        return consumer()
                .flatMap(KafkaReader::throttleTimeOf)
                .filter(metric -> ((Number) metric.metricValue()).longValue() > 0)
                .isPresent();
    }

    static Optional<? extends Metric> throttleTimeOf(Consumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("fetch-throttle-time-max"))
                .findAny();
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        checkOpen();
        assigned.clear();
        assigned.addAll(partitions);
        paused.retainAll(assigned);
        deletedTopics.forget(Sets.difference(positions.keySet(), assigned));
        assignmentChanged |= positions.keySet().retainAll(assigned);
        added.retainAll(assigned);
        read.retainAll(assigned);
        stableEnds.keySet().retainAll(assigned);
        running = !positions.isEmpty();
    }

    private void checkOpen() {
        owner.check();
        if (closed) {
            throw new IllegalStateException("this reader of Kafka is closed");
        }
    }

    @Override
    public Set<TopicPartition> assignment() {
        checkOpen();
        return Set.copyOf(assigned);
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        checkOpen();
        requireAssigned(partition);
        if (offset < 0) {
            throw new IllegalArgumentException("negative offset " + offset + " for partition " + partition);
        }
        if (positions.put(partition, offset) == null) {
            added.add(partition);
            assignmentChanged = true;
        } else if (!added.contains(partition)) {
            consumers.active().seek(partition, offset);
        }
        running = true;
        if (read.contains(partition)) {
            consumers.requireBusy();
        }
    }

    private void requireAssigned(TopicPartition partition) {
        if (!assigned.contains(partition)) {
            throw new IllegalStateException("partition " + partition + " is not assigned to this reader");
        }
    }

    @Override
    public long position(TopicPartition partition) {
        checkOpen();
        Long position = positions.get(partition);
        if (position == null) {
            throw new IllegalStateException("partition " + partition + " has no position: assign it, then seek");
        }
        return position;
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        checkOpen();
        partitions.forEach(this::requireAssigned);
        paused.addAll(partitions);
        consumer().ifPresent(open -> open.pause(knownToConsumer(partitions)));
    }

    private Set<TopicPartition> knownToConsumer(Collection<TopicPartition> partitions) {
        Set<TopicPartition> known = new HashSet<>(partitions);
        known.removeIf(partition -> !positions.containsKey(partition) || added.contains(partition));
        return known;
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        checkOpen();
        partitions.forEach(this::requireAssigned);
        partitions.forEach(paused::remove);
        consumer().ifPresent(open -> open.resume(knownToConsumer(partitions)));
        if (!Collections.disjoint(read, partitions)) {
            consumers.requireBusy();
        }
    }

    @Override
    public List<FetchedRecords> poll(Duration timeout) {
        checkOpen();
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptException("interrupted before reading");
        }
        requirePositions();
        updateAssignment();
        if (positions.isEmpty()) {
            if (awaitWakeup(timeout) && closed) {
                close();
            }
            return List.of();
        }
        deletedTopics.check(positions);
        try {
            return fetchWithin(TimeUnit.MILLISECONDS.convert(timeout));
        } catch (WakeupException woken) {
            wakeups.drainPermits();
            if (closed) {
                close();
            }
            return List.of();
        } catch (OffsetOutOfRangeException outOfRange) {
            deletedTopics.forget(outOfRange.partitions());
            throw outOfRange;
        } catch (TopicAuthorizationException refused) {
            throw acls.explainTopic(refused, AclOperation.READ, refused.unauthorizedTopics());
        }
    }

    private List<FetchedRecords> fetchWithin(long timeoutMs) {
        for (long remainingMs = timeoutMs; ; ) {
            boolean isOpen = prepareConsumer();
            long pollMs = Math.min(remainingMs, consumers.maxPollMs());
            if (!isOpen && awaitWakeup(Duration.ofMillis(pollMs))) {
                throw new WakeupException();
            }
            List<FetchedRecords> fetched = isOpen ? fetch(Duration.ofMillis(pollMs)) : List.of();
            remainingMs -= pollMs;
            if (!fetched.isEmpty() || remainingMs <= 0) {
                return fetched;
            }
        }
    }

    /** Gives the positions to the consumer that is to fetch next; returns false if there is none yet. */
    private boolean prepareConsumer() {
        boolean isNew = consumer().isEmpty();
        if (!consumers.tryOpen()) {
            return false;
        }
        updateAssignment();
        isNew |= consumers.choose(positions, paused);
        // A wakeup or a close may not have reached this consumer.
        if (isNew && (wakeups.availablePermits() > 0 || closed)) {
            throw new WakeupException();
        }
        return true;
    }

    private List<FetchedRecords> fetch(Duration timeout) {
        var poll = new SteppedPoll(consumers.active(), limits, intercepted, positions);
        List<FetchedRecords> fetched = poll.run(timeout);
        if (poll.mayHaveOmittedPartitions()) {
            consumers.requireBusy();
        } else if (!poll.hasRecords() && consumers.isBusyActive() && hasBacklog()) {
            // Distance or a quota delays the response. A change of consumer would discard it, and fetch it again.
            consumers.requireBusy();
        } else {
            consumers.drained(poll.hasRecords());
        }
        for (FetchedRecords each : fetched) {
            read.add(each.partition());
            noteStableEnd(each.partition(), each.nextOffset());
        }
        if (consumers.closeIfCutOff(!fetched.isEmpty())) {
            added.addAll(positions.keySet());
            assignmentChanged = true;
        }
        return fetched;
    }

    private boolean hasBacklog() {
        return stableEnds.entrySet().stream()
                .anyMatch(end -> !paused.contains(end.getKey()) && end.getValue() > position(end.getKey()));
    }

    private void requirePositions() {
        if (positions.size() == assigned.size()) {
            return;
        }
        for (TopicPartition partition : assigned) {
            if (!positions.containsKey(partition) && !paused.contains(partition)) {
                throw new IllegalStateException(
                        "partition " + partition + " was assigned but not given a position: seek first, or pause it");
            }
        }
    }

    private void updateAssignment() {
        if (assignmentChanged && consumer().isPresent()) {
            Consumer<byte[], byte[]> consumer = consumers.active();
            consumer.assign(positions.keySet());
            added.forEach(partition -> consumer.seek(partition, position(partition)));
            consumer.pause(Sets.intersection(added, paused));
            consumer.resume(Sets.difference(added, paused)); // it may have been paused before it was unassigned
            added.clear();
            assignmentChanged = false;
        }
    }

    private boolean awaitWakeup(Duration timeout) {
        try {
            if (!wakeups.tryAcquire(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)) {
                return false;
            }
        } catch (InterruptedException interrupt) {
            throw new InterruptException(interrupt); // restores the interrupt status
        }
        wakeups.drainPermits();
        return true;
    }

    private void noteStableEnd(TopicPartition partition, long position) {
        OptionalLong lag = consumers.active().currentLag(partition);
        if (lag.isPresent()) {
            stableEnds.put(partition, position + lag.getAsLong());
        }
    }

    @Override
    public OptionalLong lag(TopicPartition partition) {
        checkOpen();
        Long position = positions.get(partition);
        if (position == null || added.contains(partition)) {
            return OptionalLong.empty();
        }
        if (!stableEnds.containsKey(partition)) {
            noteStableEnd(partition, position); // nothing fetched yet; the position may already be the end
        }
        @Nullable Long end = stableEnds.get(partition);
        return end == null ? OptionalLong.empty() : OptionalLong.of(Math.max(0, end - position));
    }

    @Override
    public void wakeup() {
        wakeups.release();
        consumer().ifPresent(Consumer::wakeup);
    }

    @Override
    public void close() {
        closed = true;
        consumers.close();
        onClose.run();
    }

    /**
     * Closes the reader from another thread. If a poll is in progress, wakes the polling thread, which then closes it.
     */
    void closeFromOutside() {
        closed = true;
        try {
            close();
        } catch (ConcurrentModificationException ownerIsReading) {
            wakeup();
        }
    }
}
