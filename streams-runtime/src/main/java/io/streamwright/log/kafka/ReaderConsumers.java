package io.streamwright.log.kafka;

import com.google.common.collect.Lists;
import io.streamwright.loop.Clock;
import io.streamwright.loop.LastSteps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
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
 * By then its last fetch has ended. The busy consumer is only a shortcut, so it takes over only once it has reached the brokers.
 *
 * <p>There may be no consumer at all, while the main one is being opened. That is the case again after {@link CutOffFetches},
 * and after a consumer has refused its positions.
 *
 * <p>Confined to the reading thread, except where noted.
 */
@SuppressWarnings("ReferenceEquality") // its consumers are told apart by identity
final class ReaderConsumers {
    /** Kafka's default {@code fetch.max.wait.ms}. */
    static final long MAIN_FETCH_WAIT_MS = 500;

    /** Long, because each change of consumer discards fetched records, and logs a line for each partition. */
    static final long CALM_MS = 10_000;

    static final long CLOSE_AFTER_MS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(ReaderConsumers.class);
    private static final long NEVER = Long.MAX_VALUE;

    private final Source source;
    private final ConsumerOpening mainOpening;
    private final ConsumerOpening busyOpening;
    private final Clock clock;
    private final AtomicInteger instanceIdRequests = new AtomicInteger();
    private boolean usesBusy;
    /** Of the consumer that fetches. */
    private CutOffFetches cutOffs;

    private ConsumerState activeState = new ConsumerState();
    /** Of the consumer that does not fetch. It is not polled, so that it reports nothing outdated. */
    private ConsumerState restingState = new ConsumerState();
    /** When the main consumer is due, unless the busy one is needed again. */
    private long calmAtMs = Long.MIN_VALUE;

    /** When the main consumer is due, unless input arrives first. */
    private long silentAtMs = NEVER;

    private long changedAtMs;

    // Volatile: written by the reading thread; read by those that wake it, close it or collect metrics.
    private volatile @Nullable Consumer<byte[], byte[]> active;
    private volatile @Nullable Consumer<byte[], byte[]> main;
    private volatile @Nullable Consumer<byte[], byte[]> busy;

    // Volatile: written by the reading thread; read by those that create consumers.
    private volatile boolean isLinkSlow;

    /**
     * Starts without a consumer.
     *
     * @param usesBusy false if the main consumer is to do all fetches
     * @param calls creates the consumers
     */
    ReaderConsumers(Source source, boolean usesBusy, Executor calls, Clock clock) {
        this.source = source;
        this.usesBusy = usesBusy;
        this.clock = clock;
        this.mainOpening = new ConsumerOpening(() -> isLinkSlow ? Kind.SLOW_LINK : Kind.MAIN, source, calls, clock);
        this.busyOpening = new ConsumerOpening(() -> Kind.BUSY, source, calls, clock);
        this.cutOffs = new CutOffFetches(clock);
    }

    /** Creates the main consumer on this thread, so that a wrong setting shows at once. {@link #tryOpen} retries other failures. */
    void openNow() {
        try {
            main = source.open(Kind.MAIN);
            active = main;
        } catch (RetriableException failure) {
            LOG.warn("a consumer will be opened later: {}", failure.toString());
        }
    }

    /** Returns whether there is an active consumer, and otherwise works on that without blocking. */
    boolean tryOpen() {
        if (active == null) {
            main = mainOpening.poll(Set.of());
            active = main;
        }
        return active != null;
    }

    /** Returns the consumer that fetches, after {@link #tryOpen} has succeeded. */
    Consumer<byte[], byte[]> active() {
        return Objects.requireNonNull(active);
    }

    /** Returns what is known about the consumer that fetches; nothing if there is none. */
    ConsumerState activeState() {
        return activeState;
    }

    /** Gives the consumer that fetches, if there is one, its positions and pauses. If that fails, the next poll opens a new one. */
    void establish(Map<TopicPartition, OffsetAndMetadata> positions, Set<TopicPartition> paused) {
        try {
            activeIfOpen().ifPresent(consumer -> activeState.establish(consumer, positions, paused));
        } catch (RuntimeException failure) {
            throw Objects.requireNonNull(LastSteps.take(List.of(this::discardAll), failure));
        }
    }

    private void discardAll() {
        List<Consumer<byte[], byte[]>> old = all();
        active = null;
        main = null;
        busy = null;
        activeState = new ConsumerState();
        restingState = new ConsumerState();
        cutOffs = new CutOffFetches(clock);
        LastSteps.take(Lists.transform(old, consumer -> () -> source.discard(consumer)));
    }

    /** Returns the consumer that fetches, if there is one. Thread-safe. */
    Optional<Consumer<byte[], byte[]>> activeIfOpen() {
        return Optional.ofNullable(active);
    }

    /** Returns the open consumers, the active one first. Thread-safe. */
    List<Consumer<byte[], byte[]>> all() {
        Consumer<byte[], byte[]> first = active;
        return Stream.concat(Stream.ofNullable(first), Stream.ofNullable(first == main ? busy : main))
                .toList();
    }

    /** Returns the main consumer's client instance id. It fetches meanwhile, since it gets that only in a poll. Thread-safe. */
    Uuid instanceId(Duration timeout) {
        instanceIdRequests.incrementAndGet();
        try {
            return Optional.ofNullable(main)
                    .orElseThrow(() -> new TimeoutException("the consumer is not open yet"))
                    .clientInstanceId(timeout);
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

    boolean isBusyActive() {
        return active != main;
    }

    /** Notes a poll. If a fetch was cut off, closes the consumers, to open one with the settings for a slow link. */
    void closeIfCutOff() {
        if (isLinkSlow || !cutOffs.areSeenIn(active())) {
            return;
        }
        LOG.warn("fetches time out although their broker responds, as on a slow link or from remote storage."
                + " Unless consumer.request.timeout.ms is set, this"
                + " reader now waits as long as Kafka's default; raise that setting if fetches keep timing out");
        isLinkSlow = true;
        usesBusy = false; // a change of consumer would waste more time than its short fetches save
        busyOpening.close();
        discardAll();
    }

    /** Returns how long a poll may wait before {@link #tryOpen} and {@link #choose} must be called again. */
    long maxPollMs() {
        if (active == null) {
            return mainOpening.pollIntervalMs();
        }
        if (busy != null) {
            return MAIN_FETCH_WAIT_MS;
        }
        return usesBusy && calmAtMs == NEVER ? busyOpening.pollIntervalMs() : NEVER;
    }

    /** Changes the active consumer if that is due, and returns whether it was. {@link #establish} must follow. */
    boolean choose(Set<TopicPartition> partitions) {
        long nowMs = clock.monotonicMs();
        boolean isBusy = nowMs < Math.min(calmAtMs, silentAtMs) && instanceIdRequests.get() == 0;
        Consumer<byte[], byte[]> next = Objects.requireNonNull(isBusy && openBusy(partitions) ? busy : main);
        if (next == active) {
            closeIfUnused(nowMs);
            return false;
        }
        ConsumerState nextState = restingState;
        restingState = activeState;
        activeState = nextState;
        cutOffs = new CutOffFetches(clock);
        changedAtMs = nowMs;
        active = next;
        return true;
    }

    private boolean openBusy(Set<TopicPartition> partitions) {
        if (busy == null && usesBusy) {
            try {
                busy = busyOpening.poll(partitions);
            } catch (KafkaException e) {
                LOG.warn("cannot create a consumer with short fetches, so idle partitions can delay busy ones", e);
                usesBusy = false;
            }
        }
        return busy != null;
    }

    private void closeIfUnused(long nowMs) {
        Consumer<byte[], byte[]> opened = busy;
        if (opened != null && opened != active && nowMs - changedAtMs >= CLOSE_AFTER_MS) {
            busy = null;
            restingState = new ConsumerState();
            source.release(opened);
        }
    }

    /** Closes all consumers. Another thread may call it, but fails while the active one is in use. */
    void close() {
        mainOpening.close();
        busyOpening.close();
        LastSteps.take(Lists.transform(all(), consumer -> () -> source.release(consumer)));
    }

    /** Provides a reader's consumers. Thread-safe. */
    interface Source {
        Consumer<byte[], byte[]> open(Kind kind);

        default void release(Consumer<byte[], byte[]> consumer) {
            discard(consumer);
        }

        /** Closes a consumer that no other reader may get. */
        default void discard(Consumer<byte[], byte[]> consumer) {
            VersionedCalls.close(consumer, Duration.ZERO);
        }
    }

    /** The variants of a reader's consumer. */
    enum Kind {
        MAIN,
        BUSY,
        /** Replaces the other two, with a longer request timeout. */
        SLOW_LINK
    }
}
