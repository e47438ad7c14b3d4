package io.streamwright.log.kafka;

import com.google.common.collect.Sets;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses which of a reader's consumers fetches: the main one, whose fetches wait long at the broker, or the busy one,
 * whose fetches wait briefly. The busy one is open only while it is needed.
 *
 * <p>A long wait saves requests and delays no record, because the broker responds when one arrives. But a consumer has
 * one fetch in flight for each broker, which cannot be cancelled, and its {@code fetch.max.wait.ms} cannot be changed.
 * A partition that is missing from that fetch waits for it to end.
 *
 * <p><b>Rule:</b> the busy consumer takes over whenever a partition that has had records may be missing from the fetch
 * in flight. The main one returns once that has not happened for a while, or no record has arrived during its own wait.
 * By then its last fetch has ended.
 *
 * <p>Confined to the reading thread, except where noted.
 */
final class ReaderConsumers {
    /** Kafka's default {@code fetch.max.wait.ms}. */
    static final long MAIN_FETCH_WAIT_MS = 500;

    /** Long, because each change of consumer discards fetched records, and logs a line for each partition. */
    static final long CALM_MS = 10_000;

    static final long CLOSE_AFTER_MS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(ReaderConsumers.class);
    private static final long NEVER = Long.MAX_VALUE;

    private final Consumer<byte[], byte[]> main;
    private final Clock clock;
    private final AtomicInteger instanceIdRequests = new AtomicInteger();
    private @Nullable Supplier<Consumer<byte[], byte[]>> opener;

    /** The positions of the consumer that does not fetch. It is not polled, so that it reports nothing outdated. */
    private Map<TopicPartition, Long> restingPositions = Map.of();

    /** When the main consumer is due, unless the busy one is needed again. */
    private long calmAtMs = Long.MIN_VALUE;

    /** When the main consumer is due, unless input arrives first. */
    private long silentAtMs = NEVER;

    private long changedAtMs;

    // Volatile: written by the reading thread; read by those that wake it, close it or collect metrics.
    private volatile Consumer<byte[], byte[]> active;
    private volatile @Nullable Consumer<byte[], byte[]> busy;

    /**
     * Starts with the main consumer.
     *
     * @param opener creates the busy consumer; null if the main one is to do all fetches
     */
    ReaderConsumers(Consumer<byte[], byte[]> main, @Nullable Supplier<Consumer<byte[], byte[]>> opener, Clock clock) {
        this.main = main;
        this.active = main;
        this.opener = opener;
        this.clock = clock;
    }

    /** Returns the consumer that fetches. Thread-safe. */
    Consumer<byte[], byte[]> active() {
        return active;
    }

    /** Returns the open consumers, the active one first. Thread-safe. */
    List<Consumer<byte[], byte[]>> all() {
        Consumer<byte[], byte[]> first = active;
        Consumer<byte[], byte[]> second = first == main ? busy : main;
        return second == null ? List.of(first) : List.of(first, second);
    }

    /** Returns the main consumer's client instance id. It fetches meanwhile, since it gets that only in a poll. Thread-safe. */
    Uuid instanceId(Duration timeout) {
        instanceIdRequests.incrementAndGet();
        try {
            return main.clientInstanceId(timeout);
        } finally {
            instanceIdRequests.decrementAndGet();
        }
    }

    /** Notes that a partition which has had records may be missing from the fetch in flight. */
    void requireBusy() {
        calmAtMs = NEVER;
        silentAtMs = NEVER;
    }

    /** Notes a poll that has left no records behind. Time before such a poll does not count, since nobody listened. */
    void drained(boolean hadInput) {
        if (active != main) {
            long nowMs = clock.monotonicMs();
            calmAtMs = Math.min(calmAtMs, nowMs + CALM_MS);
            silentAtMs = hadInput ? NEVER : Math.min(silentAtMs, nowMs + MAIN_FETCH_WAIT_MS);
        }
    }

    /** Returns how long the active consumer may be polled before {@link #choose} must be called again. */
    long maxPollMs() {
        return busy == null ? NEVER : MAIN_FETCH_WAIT_MS;
    }

    /**
     * Changes the active consumer if that is due, and returns whether it was.
     *
     * @param positions the assignment and positions of the active consumer
     */
    boolean choose(Map<TopicPartition, Long> positions, Set<TopicPartition> paused) {
        long nowMs = clock.monotonicMs();
        boolean isBusy = nowMs < Math.min(calmAtMs, silentAtMs) && instanceIdRequests.get() == 0;
        Consumer<byte[], byte[]> next = isBusy ? openBusy() : main;
        if (next == active) {
            closeIfUnused(nowMs);
            return false;
        }
        if (!restingPositions.keySet().equals(positions.keySet())) {
            next.assign(positions.keySet());
        }
        for (Map.Entry<TopicPartition, Long> position : positions.entrySet()) {
            if (!position.getValue().equals(restingPositions.get(position.getKey()))) {
                next.seek(position.getKey(), position.getValue());
            }
        }
        next.pause(Sets.intersection(positions.keySet(), paused));
        next.resume(Sets.difference(positions.keySet(), paused));
        restingPositions = Map.copyOf(positions);
        changedAtMs = nowMs;
        active = next;
        return true;
    }

    private Consumer<byte[], byte[]> openBusy() {
        if (busy == null && opener != null) {
            try {
                busy = opener.get();
            } catch (KafkaException e) {
                LOG.warn("cannot create a consumer with short fetches, so idle partitions can delay busy ones", e);
                opener = null;
            }
        }
        Consumer<byte[], byte[]> opened = busy;
        return opened == null ? main : opened;
    }

    private void closeIfUnused(long nowMs) {
        Consumer<byte[], byte[]> opened = busy;
        if (opened != null && opened != active && nowMs - changedAtMs >= CLOSE_AFTER_MS) {
            busy = null;
            restingPositions = Map.of();
            VersionedCalls.close(opened, Duration.ZERO);
        }
    }
}
