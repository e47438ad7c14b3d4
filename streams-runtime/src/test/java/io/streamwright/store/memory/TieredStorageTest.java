package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Longs;
import io.streamwright.loop.ManualClock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.testing.LongRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the memory tier reads and writes the disk, and what happens if that fails. */
@Tag("slow")
final class TieredStorageTest {
    private static final String STORE = "store";
    private static final long AMPLE = 1 << 26;
    private static final long TIGHT = 100_000;
    private static final FlushLimits LIMITS = FlushLimits.DEFAULT;

    private final ManualClock clock = new ManualClock();
    private final FakeDisk disk = new FakeDisk();
    private final StateMemory memory = new StateMemory();

    @Test
    void storeThatFits_servesLookUpsAndScansWithoutTheDisk() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 0, 10_000, 1);
            disk.reads.set(0);

            assertThat(storage.store(STORE).get(key(7))).isEqualTo(value(1));
            assertThat(storage.store(STORE).get(key(10_000))).isNull();
            assertThat(scan(storage.store(STORE).iterate(KeyRange.ALL, false))).hasSize(10_000);
            assertThat(disk.reads).hasValue(0);
            assertThat(disk.batches).isEmpty();
        }
    }

    @Test
    void entryOf16Bytes_takesLessThan60() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 0, 100_000, 1);
            assertThat(memory.usedBytes() / 100_000).isBetween(16L, 59L);
        }
    }

    @Test
    void manyCommits_reachTheDiskAsOneSortedBatch() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 2, 4, 1);
            commit(storage, 0, 3, 2);
        }
        assertThat(disk.batches).containsExactly(List.of(key(0), key(1), key(2), key(3)));
        assertThat(disk.position(STORE)).hasValue(2);
    }

    @Test
    void keyAddedAndDeletedBetweenFlushes_neverReachesTheDisk() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 0, 1, 1);
            storage.flush();
            commit(storage, 0, 3, 2);
            storage.write(List.of(new StoreUpdate(
                    STORE, 3, receiver -> LongStream.of(0, 1, 9).forEach(key -> receiver.accept(key(key), null)))));
        }
        assertThat(disk.batches).containsExactly(List.of(key(0)), List.of(key(0), key(2)));
        assertThat(disk.store(STORE).get(key(0))).isNull();
    }

    @Test
    void dueFlush_waitsForThoseOfOtherTasks_butOnlyTwiceAsLong() {
        FakeDisk stalled = new FakeDisk();
        List<TieredStorage> others = Stream.generate(() -> open(stalled, AMPLE))
                .limit(Runtime.getRuntime().availableProcessors())
                .toList();
        try (TieredStorage storage = open(disk, AMPLE)) {
            synchronized (stalled) { // blocks its flushes
                others.forEach(TieredStorage::flush);
                await().until(memory::isBusyFlushing);

                commit(storage, 0, LIMITS.flushAfterRecords(), 1);
                clock.advanceMs(LIMITS.maxDeferralMs());
                commit(storage, 0, 1, 2);
                clock.advanceMs(LIMITS.maxDeferralMs());
                commit(storage, 0, 1, 3);

                awaitFlushOf(3);
                assertThat(disk.batches).hasSize(1);
            }
        } finally {
            others.forEach(TieredStorage::close);
        }
        assertThat(memory.isBusyFlushing()).isFalse();
    }

    @Test
    void dueFlush_doesNotWaitForTheWriteThatIsRunning() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            synchronized (disk) { // blocks the background write
                commit(storage, 0, 1, 1);
                storage.flush();
                clock.advanceMs(2 * LIMITS.maxDeferralMs());

                assertThat(CompletableFuture.runAsync(() -> commit(storage, 0, LIMITS.flushAfterRecords(), 2)))
                        .succeedsWithin(Duration.ofSeconds(30));
            }
        }
        assertThat(disk.position(STORE)).hasValue(2);
    }

    @Test
    void dueFlush_isDeferredForALimitedTime() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 0, LIMITS.flushAfterRecords(), 1);
            clock.advanceMs(LIMITS.maxDeferralMs());
            commit(storage, 0, 1, 2);
            awaitFlushOf(2);
            assertThat(disk.batches).hasSize(1);
        }
    }

    @Test
    void fewHotKeys_areFlushedAfterAMillionChanges() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            LongStream.rangeClosed(1, 1_001).forEach(position -> commit(storage, 0, 1_000, position));
            awaitFlushOf(1_000);
        }
    }

    @Test
    void storeWithoutChangelog_isNotDeferred() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 0, LIMITS.flushAfterRecords(), StoreUpdate.NO_POSITION);
            awaitFlushOf(StoreUpdate.NO_POSITION);
        }
    }

    @Test
    void failedBatch_isWrittenBeforeTheNext() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 0, 1, 1);
            disk.failingWrites.set(2);
            storage.flush();
            commit(storage, 1, 2, 2);
            assertThatThrownBy(storage::flush).hasMessage("disk full");
        }
        assertThat(disk.batches).containsExactly(List.of(key(0)), List.of(key(1)));
    }

    @Test
    void idleTask_givesMemoryToABusyOne_underTheSmallerBudget() {
        try (TieredStorage idle = open(disk, AMPLE);
                TieredStorage busy = open(new FakeDisk(), TIGHT)) {
            commit(idle, 0, 10_000, 1);
            commit(busy, 0, 100, 1);

            assertThat(memory.usedBytes()).isLessThanOrEqualTo(TIGHT);
            assertThat(scan(idle.store(STORE).iterate(KeyRange.ALL, true))).hasSize(10_000);
        }
    }

    @Test
    void failedEviction_failsTheTaskThatOwnsTheStore_andLosesNothing() {
        try (TieredStorage failing = open(disk, AMPLE);
                TieredStorage other = open(new FakeDisk(), TIGHT)) {
            commit(failing, 0, 10_000, 1);
            disk.failingWrites.set(1);
            commit(other, 0, 100, 1);

            assertThatThrownBy(() -> commit(failing, 0, 1, 2)).hasMessage("disk full");
            assertThat(failing.position(STORE)).hasValue(1);
        }
        assertThat(disk.store(STORE).approximateEntries()).isEqualTo(10_000);
    }

    @Test
    void budgetNearlyUsed_commitsGoOnWhileTheDiskStalls_andWrittenEntriesAreEvictedAfterwards() {
        long budget = 7_500_000; // no array of the store doubles near it
        try (TieredStorage storage = open(disk, budget)) {
            long[] keys = {0};
            Runnable grow = () -> {
                keys[0] += 100;
                commit(storage, keys[0] - 100, keys[0], keys[0]);
            };
            synchronized (disk) { // blocks the background write, but would let this thread through
                while (memory.usedBytes() < 0.9 * budget) {
                    grow.run();
                }
                assertThat(disk.batches).isEmpty();
            }
            await().until(() -> !disk.batches.isEmpty());
            await().until(() -> {
                grow.run();
                return memory.usedBytes() < 0.75 * budget;
            });

            assertThat(disk.batches)
                    .as("the latest commits are still in memory alone")
                    .hasSize(1);
            for (long key = 0; key < keys[0]; key++) {
                assertThat(storage.store(STORE).get(key(key))).isEqualTo(value(key / 100 * 100 + 100));
            }
        }
    }

    @Test
    void entriesThatAreNotRead_leaveALargeBudgetUnused_untilTheyAreRead() {
        int keys = 60_000;
        byte[] value = new byte[1_000];
        try (TieredStorage storage = open(disk, 200 << 20)) {
            storage.write(List.of(new StoreUpdate(
                    STORE, 1, receiver -> LongStream.range(0, keys).forEach(key -> receiver.accept(key(key), value)))));
            await().until(() -> {
                commit(storage, keys, keys + 1, 2);
                return memory.usedBytes() < StateMemory.MIN_NEEDED_BYTES;
            });

            for (int pass = 0; pass < 3; pass++) {
                disk.reads.set(0);
                LongStream.range(0, keys)
                        .forEach(key ->
                                assertThat(storage.store(STORE).get(key(key))).hasSameSizeAs(value));
                commit(storage, keys, keys + 1, 3);
            }
            assertThat(disk.reads).hasValue(0);
        }
    }

    @Test
    void reusedMemory_keepsNoStateOfItsFormerEntries() {
        try (TieredStorage storage = open(disk, 2 << 20)) {
            for (long round = 0; round < 30; round++) {
                commit(storage, 10_000 * round, 10_000 * round + 10_000, round);
            }
        }

        assertThat(scan(disk.store(STORE).iterate(KeyRange.ALL, true)))
                .isEqualTo(LongStream.range(0, 300_000)
                        .mapToObj(key -> key / 10_000)
                        .toList());
    }

    @Test
    void keyThatIsRead_survivesEvictions() {
        try (TieredStorage storage = open(disk, TIGHT)) {
            commit(storage, 0, 1, 1);
            disk.reads.set(0);
            for (long round = 1; round < 100; round++) {
                assertThat(storage.store(STORE).get(key(0))).isEqualTo(value(1));
                commit(storage, 100 * round, 100 * round + 100, 1 + round);
            }
            assertThat(disk.batches).isNotEmpty();
            assertThat(disk.reads).hasValue(0);
        }
    }

    @Test
    void newestWindows_areScannedInMemory_whileOldOnesAreEvicted() {
        try (TieredStorage storage = open(disk, TIGHT)) {
            CommittedStore store = storage.store(STORE);
            disk.reads.set(0);
            for (long time = 10; time < 10_000; time += 10) {
                commit(storage, time, time + 10, time);
                assertThat(scan(store.iterate(new KeyRange(key(time), null), true)))
                        .hasSize(10);
            }
            assertThat(disk.batches).isNotEmpty();
            assertThat(disk.reads).hasValue(0);
        }
    }

    @Test
    void reopenedStore_prefetchesInOneRead_andWarmsUp() {
        try (TieredStorage storage = open(disk, AMPLE)) {
            commit(storage, 0, 10_000, 1);
        }
        try (TieredStorage storage = open(disk, AMPLE)) {
            CommittedStore store = storage.store(STORE);
            disk.reads.set(0);
            store.prefetch(List.of(key(1).get(), key(2).get()));
            assertThat(store.get(key(2))).isEqualTo(value(1));
            assertThat(disk.batchReads).hasValue(1);
            assertThat(disk.reads).hasValue(0);

            LongStream.range(0, 10_000)
                    .forEach(key -> assertThat(store.get(key(key))).isEqualTo(value(1)));
            assertThat(disk.reads).hasValueLessThan(500);
        }
    }

    @Test
    void largeValues_arePrefetchedAFewAtATime() {
        byte[] large = new byte[300_000];
        List<Bytes> keys =
                LongStream.range(0, 100).mapToObj(TieredStorageTest::key).toList();
        disk.write(List.of(new StoreUpdate(STORE, 1, receiver -> keys.forEach(key -> receiver.accept(key, large)))));
        try (TieredStorage storage = open(disk, AMPLE)) {
            storage.store(STORE).prefetch(keys.stream().map(Bytes::get).toList());
            assertThat(memory.usedBytes() / large.length).isBetween(2L, 5L);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {8_000, AMPLE})
    void readerOnAnotherThread_seesWholeCommits_andNeverAnOlderOne(long budget) throws Exception {
        try (TieredStorage storage = open(disk, budget)) {
            commit(storage, 0, 300, 1);
            CommittedStore store = storage.store(STORE);
            CompletableFuture<Void> writer =
                    CompletableFuture.runAsync(() -> LongStream.range(2, LongRuns.choose(300, 1_000))
                            .forEach(position -> commit(storage, 0, 300, position)));
            do {
                List<Long> values = scan(store.iterate(KeyRange.ALL, true));
                assertThat(values).isEqualTo(Collections.nCopies(300, values.get(0)));
                for (int key = 0; key < 300; key += 7) {
                    assertThat(Longs.fromByteArray(store.get(key(key)))).isGreaterThanOrEqualTo(values.get(0));
                }
            } while (!writer.isDone());
            writer.get();
        }
    }

    private TieredStorage open(FakeDisk on, long budget) {
        return new TieredStorage(new TaskId(0, 0), on, memory, budget, LIMITS, clock);
    }

    private void awaitFlushOf(long position) {
        await().untilAsserted(
                        () -> assertThat(disk.afterCrash().position(STORE)).hasValue(position));
    }

    /** Sets a range of keys to the commit's position. */
    private static void commit(TieredStorage storage, long start, long end, long position) {
        storage.write(List.of(new StoreUpdate(
                STORE,
                position,
                receiver -> LongStream.range(start, end).forEach(key -> receiver.accept(key(key), value(position))))));
    }

    private static List<Long> scan(BytesIterator entries) {
        List<Long> values = new ArrayList<>();
        try (entries) {
            for (; entries.isValid(); entries.advance()) {
                values.add(Longs.fromByteArray(entries.value()));
            }
        }
        return values;
    }

    private static Bytes key(long number) {
        return Bytes.wrap(Longs.toByteArray(number));
    }

    private static byte[] value(long number) {
        return Longs.toByteArray(number);
    }
}
