package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.streamwright.loop.ManualClock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.memory.StateMemory;
import io.streamwright.store.memory.TieredStorage;
import io.streamwright.testing.LongRuns;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Scans over deleted rows, whose cost is the number of deletions that RocksDB skips. */
final class QueueScansTest {
    private static final String STORE = "queue";
    private static final int ROUNDS = 80;
    private static final int DUE = 50;
    private static final byte[] VALUE = {1};

    @TempDir
    Path directory;

    private CommittedStorage storage;

    enum Queue {
        PLAIN,
        FIRST_ROW_STAYS,
        GETS_OVERDUE_ROWS,
        RUNS_EMPTY
    }

    @BeforeEach
    void open() {
        var layout = new StoreLayout(STORE, ValueLayout.PLAIN, Optional.of(new TopicPartition("changelog", 0)), true);
        storage = new RocksDbStorageProvider()
                .open(new TaskId(0, 0), directory.resolve("task"), List.of(layout), FlushLimits.DEFAULT, Map.of());
    }

    @AfterEach
    void close() {
        storage.close();
    }

    /** Each kind of queue has its initial as a prefix. */
    @ParameterizedTest
    @CsvSource({"true,false", "false,false", "true,true", "false,true"})
    void queues_skipOnlyTheirRecentDeletions(boolean forward, boolean hasMemoryTier) throws RocksDBException {
        if (hasMemoryTier) {
            storage = new TieredStorage(
                    new TaskId(0, 0), storage, new StateMemory(), 5_000, FlushLimits.DEFAULT, new ManualClock());
        }
        try (RocksDB any =
                RocksDB.open(directory.resolve("counters").toString())) { // the counters belong to the thread
            any.setPerfLevel(PerfLevel.ENABLE_COUNT);
            for (int round = 0; round < ROUNDS; round++) {
                if (round == ROUNDS * 3 / 4) {
                    any.getPerfContext().reset();
                }
                for (Queue queue : Queue.values()) {
                    addAndTake(queue, round, forward);
                }
            }
            long deleted = (long) ROUNDS / 4 * DUE * Queue.values().length;
            assertThat(any.getPerfContext().getInternalDeleteSkippedCount()).isBetween(1L, 4 * deleted);
        }
    }

    private void addAndTake(Queue queue, int round, boolean forward) {
        IntFunction<Bytes> keyAt = time -> Bytes.wrap(ByteBuffer.allocate(5)
                .put((byte) queue.name().charAt(0))
                .putInt(forward ? time : ~time)
                .array());
        Set<Bytes> added = new TreeSet<>();
        IntStream.range(round * DUE, (round + 1) * DUE).mapToObj(keyAt).forEach(added::add);
        if (queue == Queue.GETS_OVERDUE_ROWS) {
            added.add(keyAt.apply(round * 7));
        }
        write(rows -> added.forEach(key -> rows.accept(key, VALUE)));
        Bytes firstWaiting = keyAt.apply((queue == Queue.RUNS_EMPTY ? round + 1 : round) * DUE);
        List<Bytes> due = new ArrayList<>();
        try (BytesIterator rows = storage.store(STORE)
                .iterate(
                        KeyRange.ofPrefix(
                                Bytes.wrap(new byte[] {(byte) queue.name().charAt(0)})),
                        forward)) {
            for (; rows.isValid() && !rows.key().equals(firstWaiting); rows.advance()) {
                due.add(rows.key());
            }
        }
        assertThat(due.size()).isBetween(round == 0 ? 0 : DUE, DUE + 1);
        if (queue == Queue.FIRST_ROW_STAYS) {
            due.remove(keyAt.apply(0));
        }
        write(rows -> due.forEach(key -> rows.accept(key, null)));
    }

    @Test
    void gapFillsWithRows_scansNeedFewIterators() {
        var gaps = new KeyGaps(new KeyGaps.Budget(1 << 20));
        var all = new KeyRange(key(0), null);
        gaps.foundEmpty(all, gaps.version(), true);

        new SplittableRandom(1).ints(1_000, 0, 1_000_000).forEach(number -> gaps.put(key(number)));

        int stretches = 0;
        for (KeyRange next = gaps.firstStretch(all, true); next != null; stretches++) {
            KeyRange rest = KeyGaps.beyond(all, next, true);
            next = rest == null ? null : gaps.firstStretch(rest, true);
        }
        assertThat(stretches).isBetween(1, KeyGaps.MAX_PIECES + 1);
    }

    @Test
    void twoStoresHaveGaps_shareTheBudgetUntilOneIsCleared() {
        var budget = new KeyGaps.Budget(10_000);
        var first = new KeyGaps(budget);
        var second = new KeyGaps(budget);
        long alone = keptOfManyGaps(first);

        assertThat(keptOfManyGaps(second)).isPositive().isEqualTo(alone / 2);
        assertThat(keptOfManyGaps(first)).isEqualTo(alone / 2);
        second.clear();
        assertThat(keptOfManyGaps(first)).isEqualTo(alone);
    }

    private static long keptOfManyGaps(KeyGaps gaps) {
        List<KeyRange> ranges = IntStream.range(0, 200)
                .mapToObj(number -> new KeyRange(key(4 * number), key(4 * number + 2)))
                .toList();
        ranges.forEach(range -> gaps.foundEmpty(range, gaps.version(), true));
        return ranges.stream()
                .filter(range -> gaps.firstStretch(range, true) == null)
                .count();
    }

    @Test
    void writesBeforeAndDuringScans_eachScanHasTheRowsOfItsStart() {
        var random = new SplittableRandom(1);
        NavigableMap<Bytes, byte[]> model = new TreeMap<>();
        for (int step = 0; step < LongRuns.choose(1_000, 20_000); step++) {
            var range = new KeyRange(
                    random.nextBoolean() ? null : key(random.nextInt(600)),
                    random.nextBoolean() ? null : key(600 + random.nextInt(600)));
            boolean forward = random.nextBoolean();
            List<Bytes> expected = List.copyOf(
                    forward ? range.of(model).keySet() : range.of(model).descendingKeySet());
            List<Bytes> found = new ArrayList<>();
            try (CommittedSnapshot snapshot = storage.store(STORE).snapshot()) {
                boolean isChanged = random.nextInt(5) == 0;
                if (isChanged) {
                    change(model, random);
                }
                try (BytesIterator rows = isChanged || random.nextBoolean()
                        ? snapshot.iterate(range, forward)
                        : storage.store(STORE).iterate(range, forward)) {
                    for (; rows.isValid(); rows.advance()) {
                        found.add(Bytes.wrap(rows.key().get().clone()));
                        Arrays.fill(rows.key().get(), (byte) 0);
                        if (random.nextInt(4 * expected.size()) == 0) {
                            change(model, random);
                        }
                    }
                }
            }
            assertThat(found).as("step %d", step).isEqualTo(expected);
        }
    }

    private void change(NavigableMap<Bytes, byte[]> model, SplittableRandom random) {
        int kind = random.nextInt(100);
        int first = random.nextInt(1_200);
        if (kind == 0) {
            model.clear();
            storage.reset(STORE);
        } else if (kind < 3) {
            model.put(key(first), VALUE);
            storage.writeInBulk(new StoreUpdate(STORE, 1, rows -> rows.accept(key(first), VALUE)));
        } else if (kind < 40) {
            List<Bytes> keys = IntStream.range(Math.max(0, first - 100), first + 100)
                    .mapToObj(QueueScansTest::key)
                    .toList();
            keys.forEach(model::remove);
            write(rows -> keys.forEach(key -> rows.accept(key, null)));
        } else {
            List<Bytes> keys = random.ints(kind < 90 ? 1 : 30, first, first + 60)
                    .sorted()
                    .mapToObj(QueueScansTest::key)
                    .toList();
            keys.forEach(key -> model.put(key, VALUE));
            write(rows -> keys.forEach(key -> rows.accept(key, VALUE)));
        }
    }

    /** Each odd key is the immediate successor of the one before. */
    private static Bytes key(int number) {
        return Bytes.wrap(Arrays.copyOf(Ints.toByteArray(number / 2), Integer.BYTES + number % 2));
    }

    private void write(StoreUpdate.Changes changes) {
        storage.write(List.of(new StoreUpdate(STORE, 1, changes)));
    }
}
