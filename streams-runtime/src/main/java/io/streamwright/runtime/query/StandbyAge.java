package io.streamwright.runtime.query;

import io.streamwright.loop.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Measures how stale one store of a standby or restoring task is.
 *
 * <p>A store that has reached the end which its changelog had at some time includes all commits before that time. Its
 * consumer's lag would not tell that, because it stays zero while the instance is frozen or cut off. The end is the
 * high watermark, since committed records can lie behind an open transaction. Thread-safe, and never waits for the log.
 */
final class StandbyAge {
    static final long INTERVAL_MS = 500;

    private final LongSupplier position;
    private final Supplier<CompletableFuture<End>> ends;
    private final Clock clock;

    private @Nullable Uuid topicId;
    private @Nullable Sample latest;
    private @Nullable Sample reached;
    private String problem = "";

    /**
     * Creates a measurement without samples.
     *
     * @param position the store's next changelog offset; negative while that is unknown
     * @param ends starts a lookup of the changelog's end
     */
    StandbyAge(LongSupplier position, Supplier<CompletableFuture<End>> ends, Clock clock) {
        this.position = position;
        this.ends = ends;
        this.clock = clock;
    }

    /** Returns why the store must not serve a request with this bound; empty if it may. */
    synchronized Optional<String> refusal(long maxStalenessMs) {
        measure();
        if (reached == null || position.getAsLong() < reached.end().join().offset()) {
            return Optional.of("has not caught up with its changelog" + problem);
        }
        long ageMs = reached.requested().ageMs(clock);
        return ageMs <= maxStalenessMs
                ? Optional.empty()
                : Optional.of("may be " + ageMs + " ms behind, of " + maxStalenessMs + " allowed" + problem);
    }

    synchronized void measure() {
        Sample sample = latest;
        if (sample == null || (settle(sample) && sample.requested().ageMs(clock) >= INTERVAL_MS)) {
            latest = new Sample(Moment.now(clock), position.getAsLong(), ends.get());
        }
    }

    /** Returns whether the sample is finished: reached by the store, or useless. */
    private boolean settle(Sample sample) {
        if (!sample.end().isDone()) {
            return false;
        }
        End end;
        try {
            end = sample.end().join();
        } catch (CompletionException failure) {
            problem = " (" + failure.getCause() + ")";
            return true;
        }
        topicId = topicId == null ? end.topicId() : topicId;
        if (!topicId.equals(end.topicId()) || sample.positionBefore() > end.offset()) {
            problem = " (the changelog was recreated or reset)";
            return true;
        }
        problem = "";
        if (position.getAsLong() < end.offset()) {
            return false;
        }
        reached = sample;
        return true;
    }

    /** The offset up to which a store has to apply its changelog. */
    record End(Uuid topicId, long offset) {}

    private record Sample(Moment requested, long positionBefore, CompletableFuture<End> end) {}
}
