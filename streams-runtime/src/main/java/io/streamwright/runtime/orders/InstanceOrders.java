package io.streamwright.runtime.orders;

import com.google.common.collect.ImmutableTable;
import com.google.common.util.concurrent.Futures;
import io.streamwright.control.Cut;
import io.streamwright.task.input.InputLimits;
import io.streamwright.task.input.Orders;
import io.streamwright.task.input.Orders.Hold;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Derives the {@link Orders} of an instance's tasks from their causes. {@link #publish} alone decides what each cause holds back.
 *
 * <p>Thread-safe: the monitor guards the causes, and tasks read the orders without it. The caller of a change wakes the workers.
 */
public final class InstanceOrders implements Orders.Source {
    private Optional<Drain> drain = Optional.empty();
    private long savepointUntilMs = Long.MIN_VALUE;

    private boolean awaitsGlobalStores;
    private boolean beganAsShadow;
    private boolean isLive;
    private InputLimits ofOriginal = InputLimits.NONE;

    // Volatile: read by the workers.
    private volatile boolean isPausedByUser;
    private volatile Orders latest = Orders.NONE;
    private volatile Supplier<Future<?>> refresher = Futures::immediateVoidFuture;

    private void publish() {
        Set<Hold> held = EnumSet.noneOf(Hold.class);
        InputLimits limits = isLive ? InputLimits.NONE : ofOriginal;
        if (isPausedByUser || awaitsGlobalStores) {
            held.add(Hold.RECORDS);
        }
        if (drain.isPresent()) {
            held.add(Hold.WALL_CLOCK);
            held.add(Hold.REPLAYS);
            // A cut has the original's last offsets, which a shadow's limits may still lack.
            limits = cut().isPresent()
                    ? drain.get().limits()
                    : drain.get().limits().within(limits);
        }
        if (cut().isPresent()) {
            held.add(Hold.EVENT_TIME);
        }
        latest = new Orders(
                limits,
                held,
                cut().map(Cut::floors).orElse(ImmutableTable.of()),
                savepointUntilMs,
                drain.map(given -> OptionalLong.of(given.id())).orElse(OptionalLong.empty()),
                beganAsShadow && !isLive);
    }

    @Override
    public Orders latest() {
        return latest;
    }

    @Override
    public Future<?> refresh() {
        return refresher.get();
    }

    public void refreshWith(Supplier<Future<?>> source) {
        refresher = source;
    }

    // ---- drains

    /** Starts or changes a drain, or ends it if there is none. */
    public synchronized void drain(Optional<Drain> next) {
        drain = next;
        publish();
    }

    public synchronized boolean isDrained() {
        return drain.isPresent();
    }

    public synchronized Optional<Cut> cut() {
        return drain.flatMap(Drain::cut);
    }

    // ---- pauses

    /** Pauses for a savepoint, until a time in case its command dies. */
    public synchronized void pauseUntil(long monotonicMs) {
        savepointUntilMs = monotonicMs;
        publish();
    }

    /** Returns whether the instance pauses for a savepoint. */
    public boolean isPaused(long monotonicMs) {
        return latest.isQuiet(monotonicMs);
    }

    public synchronized void pauseByUser(boolean pauses) {
        isPausedByUser = pauses;
        publish();
    }

    public boolean isPausedByUser() {
        return isPausedByUser;
    }

    /** Sets whether a global store has failed, and has not caught up since. */
    public synchronized void awaitGlobalStores(boolean awaits) {
        awaitsGlobalStores = awaits;
        publish();
    }

    // ---- shadows

    /** Keeps the tasks from the real outputs, unless the application is live. Call it before any task opens. */
    public synchronized void beginAsShadow() {
        beganAsShadow = true;
        publish();
    }

    /** Sets how far the original of a shadow has read. */
    public synchronized void limitShadow(InputLimits next) {
        ofOriginal = next;
        publish();
    }

    /** Lets a shadow write the real outputs and pass its original, for good. */
    public synchronized void goLive() {
        isLive = true;
        publish();
    }

    /** Returns whether the application was a shadow, and has taken over. */
    public synchronized boolean isLive() {
        return isLive;
    }

    /**
     * A drain of this instance. {@link InputLimits} explains the ends and the intermediate topics.
     *
     * @param internalTopics the topics that are read without a limit
     */
    public record Drain(
            long id,
            Set<String> internalTopics,
            Map<TopicPartition, Long> endOffsets,
            Set<String> intermediate,
            Optional<Cut> cut) {
        private InputLimits limits() {
            return new InputLimits(topic -> !internalTopics.contains(topic), endOffsets, intermediate, true);
        }
    }
}
