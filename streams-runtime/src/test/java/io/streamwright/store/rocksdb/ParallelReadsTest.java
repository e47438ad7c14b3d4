package io.streamwright.store.rocksdb;

import static io.streamwright.store.rocksdb.ParallelReads.MAX_THREADS_PER_BATCH;
import static io.streamwright.store.rocksdb.ParallelReads.SLICE_KEYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.loop.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ParallelReadsTest {
    private static final List<Integer> KEYS = IntStream.range(0, 250).boxed().toList();
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final ManualClock clock = new ManualClock();
    private final BlockingCalls threads = new BlockingCalls("reads");
    private final List<Runnable> unstarted = new ArrayList<>();

    @AfterEach
    void closeThreads() {
        threads.close();
    }

    @Test
    void fastLookups_stayOnTheCallersThread() {
        var reads = new ParallelReads(unstarted::add, 100, clock);

        assertThat(reads.read(KEYS, ParallelReadsTest::valuesOf)).isEqualTo(valuesOf(KEYS));
        assertThat(unstarted).isEmpty();
    }

    @Test
    void slowLookups_runAtOnceAndKeepTheirOrder() {
        var running = new CountDownLatch(1 + MAX_THREADS_PER_BATCH);

        var values = new ParallelReads(threads, 100, clock).read(KEYS, slice -> {
            if (!slice.contains(0)) {
                running.countDown();
                awaitLatch(running);
            }
            return slowValuesOf(slice);
        });

        assertThat(values).isEqualTo(valuesOf(KEYS));
    }

    @Test
    void threadsThatDoNotStart_delayNoBatchAndStayWithinTheirLimit() {
        var reads = new ParallelReads(unstarted::add, 10, clock);

        for (int batch = 0; batch < 3; batch++) {
            assertThat(reads.read(KEYS, this::slowValuesOf)).isEqualTo(valuesOf(KEYS));
        }

        assertThat(unstarted).hasSize(10);
    }

    @Test
    void threadsThatHaveEnded_areUsedAgain() {
        var reads = new ParallelReads(unstarted::add, 1, clock);
        reads.read(KEYS, this::slowValuesOf);
        unstarted.remove(0).run();

        reads.read(KEYS, this::slowValuesOf);

        assertThat(unstarted).hasSize(1);
    }

    @Test
    void failedSlice_isThrownOnceTheOthersHaveEnded() {
        var failure = new ProcessorStateException("unreadable block");
        var otherHasBegun = new CountDownLatch(1);
        var otherHasEnded = new AtomicBoolean();
        var callerHasFailed = new CompletableFuture<Thread>();
        Thread caller = Thread.currentThread();

        assertThatThrownBy(() -> new ParallelReads(threads, 1, clock).read(KEYS, slice -> {
                    if (Thread.currentThread() != caller) {
                        otherHasBegun.countDown();
                        Thread failed = callerHasFailed.join();
                        await().atMost(LIMIT).until(() -> failed.getState() == Thread.State.WAITING);
                        otherHasEnded.set(true);
                    } else if (slice.get(0) >= SLICE_KEYS) {
                        awaitLatch(otherHasBegun);
                        callerHasFailed.complete(caller);
                        throw failure;
                    }
                    return slowValuesOf(slice);
                }))
                .isSameAs(failure);
        assertThat(otherHasEnded).isTrue();
    }

    private static void awaitLatch(CountDownLatch latch) {
        assertThat(Uninterruptibles.awaitUninterruptibly(latch, LIMIT)).isTrue();
    }

    private List<@Nullable String> slowValuesOf(List<Integer> keys) {
        clock.advanceMs(keys.size());
        return valuesOf(keys);
    }

    /** Every third key is absent. */
    private static List<@Nullable String> valuesOf(List<Integer> keys) {
        List<@Nullable String> values = new ArrayList<>();
        keys.forEach(key -> values.add(key % 3 == 0 ? null : "value" + key));
        return values;
    }
}
