package io.streamwright.log.kafka;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.Truncations;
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
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
 * <p><b>Rule: the reader owns the assignment, positions and pauses, and a position advances only when {@link #poll} returns its records.</b>
 * Each poll first gives them to the consumer, as far as its {@link ConsumerState} requires. So only a poll fails with an error of Kafka,
 * and repeating it loses no record.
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
     * consumer, which would try to reset the offsets of the others. With the last record's leader epoch, it notices a truncated log.
     */
    private final Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
    /** The assigned partitions from which something was fetched. */
    private final Set<TopicPartition> read = new HashSet<>();

    private final Map<TopicPartition, Long> stableEnds = new HashMap<>();
    /** The caught-up partitions whose ends were asked for since the last fetch. */
    private final Set<TopicPartition> confirmedEnds = new HashSet<>();

    /** What the next poll throws, because the call that met it had a result to return. */
    private @Nullable RuntimeException deferredFailure;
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
        positions.keySet().retainAll(assigned);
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
        positions.put(partition, new OffsetAndMetadata(offset));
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
        OffsetAndMetadata position = positions.get(partition);
        if (position == null) {
            throw new IllegalStateException("partition " + partition + " has no position: assign it, then seek");
        }
        return position.offset();
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        checkOpen();
        partitions.forEach(this::requireAssigned);
        paused.addAll(partitions);
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        checkOpen();
        partitions.forEach(this::requireAssigned);
        partitions.forEach(paused::remove);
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
        if (positions.isEmpty()) {
            deferredFailure = null;
            consumers.establish(positions, paused); // frees the fetched records
            if (awaitWakeup(timeout) && closed) {
                close();
            }
            return List.of();
        }
        deletedTopics.check(Maps.transformValues(positions, OffsetAndMetadata::offset));
        try {
            throwDeferredFailure();
            return fetchWithin(TimeUnit.MILLISECONDS.convert(timeout));
        } catch (WakeupException woken) {
            wakeups.drainPermits();
            if (closed) {
                close();
            }
            return List.of();
        } catch (OffsetOutOfRangeException outOfRange) {
            deletedTopics.forget(outOfRange.partitions());
            throw Truncations.withEpochsOf(positions, outOfRange);
        } catch (TopicAuthorizationException refused) {
            // The consumer forgets these leaders. With an epoch to validate, it would not ask for them before
            // metadata.max.age.ms.
            positions.replaceAll(
                    (partition, position) -> refused.unauthorizedTopics().contains(partition.topic())
                            ? new OffsetAndMetadata(position.offset())
                            : position);
            throw acls.explainTopic(refused, AclOperation.READ, refused.unauthorizedTopics());
        }
    }

    private void throwDeferredFailure() {
        RuntimeException failure = deferredFailure;
        deferredFailure = null;
        if (failure != null) {
            throw failure;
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
        isNew |= consumers.choose(positions.keySet());
        consumers.establish(positions, paused);
        // A wakeup or a close may not have reached this consumer.
        if (isNew && (wakeups.availablePermits() > 0 || closed)) {
            throw new WakeupException();
        }
        return true;
    }

    private List<FetchedRecords> fetch(Duration timeout) {
        ConsumerState state = consumers.activeState();
        state.suspend();
        var poll = new SteppedPoll(consumers.active(), limits, intercepted, positions);
        List<FetchedRecords> fetched = poll.run(timeout);
        consumers.closeIfCutOff();
        if (poll.isConsumerIntact()) {
            state.resume(poll.reached());
        }
        RuntimeException failure = poll.failure();
        if (failure != null && fetched.isEmpty()) {
            throw failure;
        }
        // Nothing may throw from here on.
        positions.putAll(poll.reached());
        read.addAll(poll.reached().keySet());
        poll.reached().keySet().forEach(this::updateStableEnd);
        confirmedEnds.clear();

        // The next poll finds these two again, unless the caller has sought or cleared the interrupt.
        if (failure != null
                && !(failure instanceof OffsetOutOfRangeException || failure instanceof InterruptException)) {
            deferredFailure = failure;
        }
        noteDemand(poll);
        return fetched;
    }

    private void noteDemand(SteppedPoll poll) {
        if (poll.mayHaveOmittedPartitions()) {
            consumers.requireBusy();
        } else if (!poll.hasRecords() && consumers.isBusyActive() && hasBacklog()) {
            // Distance or a quota delays the response. A change of consumer would discard it, and fetch it again.
            consumers.requireBusy();
        } else {
            consumers.drained(poll.hasRecords());
        }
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

    /** Takes the last stable offset from the consumer, which only tells the distance from its own position. */
    private void updateStableEnd(TopicPartition partition) {
        stableEnds.remove(partition);
        ConsumerState state = consumers.activeState();
        OffsetAndMetadata position = positions.get(partition);
        if (position != null && state.isAt(partition, position)) {
            state.suspend();
            try {
                consumers
                        .active()
                        .currentLag(partition)
                        .ifPresent(lag -> stableEnds.put(partition, position.offset() + lag));
                state.resume(Map.of());
            } catch (RuntimeException failure) {
                deferredFailure = failure;
            }
        }
    }

    @Override
    public OptionalLong lag(TopicPartition partition) {
        checkOpen();
        @Nullable Long known = stableEnds.get(partition);
        if (known == null) {
            updateStableEnd(partition); // nothing fetched yet; the position may already be the end
        } else if (known <= position(partition) && confirmedEnds.add(partition)) {
            updateStableEnd(partition); // a response that other partitions have filled brings only the new end
            stableEnds.putIfAbsent(partition, known);
        }
        @Nullable Long end = stableEnds.get(partition);
        return end == null ? OptionalLong.empty() : OptionalLong.of(Math.max(0, end - position(partition)));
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
