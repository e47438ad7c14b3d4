package io.streamwright.store.rocksdb;

import com.google.common.base.Throwables;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFutureTask;
import com.google.common.util.concurrent.MoreExecutors;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.loop.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Divides a batch of slow lookups among several threads. RocksDB reads one block at a time, whereas a disk serves several
 * requests at once.
 *
 * <p><b>Rule: the caller reads every slice that no other thread has begun, and returns when all have ended.</b> It therefore never
 * waits for the reads of another task, and no thread uses the database afterwards. The time of the first slice decides how many
 * threads join in, so lookups that are served from memory stay on the caller's thread.
 *
 * <p>Thread-safe.
 */
final class ParallelReads {
    static final int SLICE_KEYS = 8;

    /** One more thread joins in for each such time that the first slice took. Waking it costs a fraction of that. */
    static final long NANOS_PER_THREAD = 150_000;

    static final int MAX_THREADS_PER_BATCH = 7;

    static final ParallelReads PROCESS = new ParallelReads(
            new BlockingCalls("streamwright-read"),
            MAX_THREADS_PER_BATCH * Runtime.getRuntime().availableProcessors(),
            Clock.system());

    private final Executor threads;
    private final Semaphore freeThreads;
    private final Clock clock;

    ParallelReads(Executor threads, int maxThreads, Clock clock) {
        this.threads = threads;
        this.freeThreads = new Semaphore(maxThreads);
        this.clock = clock;
    }

    /**
     * Returns the values of some keys, in their order.
     *
     * @param lookup returns the values of a part of the keys; thread-safe
     */
    <K, V extends @Nullable Object> List<V> read(List<K> keys, Function<List<K>, List<V>> lookup) {
        if (keys.size() <= 2 * SLICE_KEYS) {
            return lookup.apply(keys);
        }
        long startNanos = clock.nanoTime();
        List<V> values = new ArrayList<>(lookup.apply(keys.subList(0, SLICE_KEYS)));
        long wantedThreads = Math.min(MAX_THREADS_PER_BATCH, (clock.nanoTime() - startNanos) / NANOS_PER_THREAD);
        List<K> rest = keys.subList(SLICE_KEYS, keys.size());
        if (wantedThreads == 0) {
            values.addAll(lookup.apply(rest));
            return values;
        }
        List<ListenableFutureTask<List<V>>> slices = Lists.partition(rest, SLICE_KEYS).stream()
                .map(slice -> ListenableFutureTask.create(() -> lookup.apply(slice)))
                .toList();
        try {
            share(slices, Math.min(wantedThreads, slices.size() - 1));
        } finally {
            slices.forEach(Runnable::run); // a slice that has begun ignores further calls
            Futures.getUnchecked(Futures.whenAllComplete(slices).run(() -> {}, MoreExecutors.directExecutor()));
        }
        slices.forEach(slice -> values.addAll(resultOf(slice)));
        return values;
    }

    private void share(List<? extends Runnable> slices, long wantedThreads) {
        for (int count = 0; count < wantedThreads && freeThreads.tryAcquire(); count++) {
            threads.execute(() -> {
                slices.forEach(Runnable::run);
                freeThreads.release();
            });
        }
    }

    private static <T> T resultOf(Future<T> slice) {
        try {
            return Futures.getDone(slice);
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
            throw new IllegalStateException("a lookup has thrown a checked exception", e);
        }
    }
}
