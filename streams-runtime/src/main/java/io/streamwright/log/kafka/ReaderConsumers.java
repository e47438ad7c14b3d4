package io.streamwright.log.kafka;

import com.google.common.collect.Sets;
import io.streamwright.loop.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses which of a reader's two consumers fetches: the main one, whose fetches wait briefly at the broker, or the idle
 * one, whose fetches wait long.
 *
 * <p>A long wait saves requests and delays no record, because the broker responds when one arrives. But a consumer has
 * one fetch in flight for each broker, which cannot be cancelled, and its {@code fetch.max.wait.ms} cannot be changed.
 * A partition that is missing from that fetch waits for it to end.
 *
 * <p><b>Rule:</b> the main consumer takes over whenever a partition may be missing from the fetch in flight. The idle
 * one takes over after a silence as long as its wait, by which time its last fetch has ended.
 *
 * <p>Confined to the reading thread, except where noted.
 */
final class ReaderConsumers {
    static final int IDLE_FETCH_WAIT_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(ReaderConsumers.class);
    private static final long NEVER = Long.MAX_VALUE;

    private final Consumer<byte[], byte[]> main;
    private final Clock clock;
    private @Nullable Supplier<Consumer<byte[], byte[]>> opener;

    /** The positions of the consumer that does not fetch. It is not polled, so that it reports nothing outdated. */
    private Map<TopicPartition, Long> restingPositions = Map.of();

    /** When the idle consumer is due, unless input arrives first. */
    private long idleAtMs = NEVER;

    // Volatile: written by the reading thread; read by those that wake it, close it or collect metrics.
    private volatile Consumer<byte[], byte[]> active;
    private volatile @Nullable Consumer<byte[], byte[]> idle;
    // Volatile: also set by the thread that asks for the client instance id.
    private volatile boolean needsMain;

    /**
     * Starts with the main consumer.
     *
     * @param opener creates the idle consumer at the first silence; null if the main one is to do all fetches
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
        Consumer<byte[], byte[]> second = first == main ? idle : main;
        return second == null ? List.of(first) : List.of(first, second);
    }

    /** Returns the main consumer, which fetches from the next poll on. Thread-safe. */
    Consumer<byte[], byte[]> requireMain() {
        needsMain = true;
        return main;
    }

    /** Notes the outcome of a poll. Time that passes before an empty poll is no silence, since nobody listened. */
    void polled(boolean hadInput) {
        if (hadInput) {
            idleAtMs = NEVER;
        } else if (idleAtMs == NEVER) {
            idleAtMs = clock.monotonicMs() + IDLE_FETCH_WAIT_MS;
        }
    }

    /** Returns how long the active consumer may be polled before {@link #choose} must be called again. */
    long maxPollMs() {
        if (active != main || opener == null) {
            return NEVER;
        }
        return idleAtMs == NEVER ? IDLE_FETCH_WAIT_MS : Math.max(0, idleAtMs - clock.monotonicMs());
    }

    /**
     * Changes the active consumer if that is due, and returns whether it was.
     *
     * @param positions the assignment and positions of the active consumer
     */
    boolean choose(Map<TopicPartition, Long> positions, Set<TopicPartition> paused) {
        Consumer<byte[], byte[]> next = active;
        if (needsMain) {
            needsMain = false;
            idleAtMs = NEVER;
            next = main;
        } else if (maxPollMs() == 0) {
            next = openIdle();
        }
        if (next == active) {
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
        active = next;
        return true;
    }

    private Consumer<byte[], byte[]> openIdle() {
        if (idle == null && opener != null) {
            try {
                idle = opener.get();
            } catch (KafkaException e) {
                LOG.warn("cannot create a consumer for idle times, so fetches stay frequent", e);
                opener = null;
            }
        }
        Consumer<byte[], byte[]> opened = idle;
        return opened == null ? main : opened;
    }
}
