package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import com.sun.management.ThreadMXBean;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.Owner;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.store.committed.InMemoryStorage;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.spill.SpillBudget;
import io.streamwright.store.view.CurrentRecord;
import io.streamwright.topology.UndoLog;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uncommitted writes agree with a map, while their memory is overwritten, reused or spilled, and iterators stay open. */
final class OverlayModelTest {
    private static final String STORE = "store";
    private static final int KEYS = 300;

    private final InMemoryStorage storage = new InMemoryStorage();
    private final UndoLog undo = new UndoLog();
    private TransactionalStore store = newStore(TaskSetup.noSpills());

    private final List<Runnable> checksOfOpenIterators = new ArrayList<>();
    private NavigableMap<Bytes, Bytes> committed = new TreeMap<>();
    private NavigableMap<Bytes, Bytes> sealed;
    private NavigableMap<Bytes, Bytes> current = new TreeMap<>();

    /** The timestamps of the open transaction's writes, in the order of the last ones. */
    private Map<Bytes, Long> written = new LinkedHashMap<>();

    private long timestamp;
    private int rewinds;

    private TransactionalStore newStore(SpillArea spills) {
        var record = new CurrentRecord() {
            @Override
            public long timestamp() {
                return timestamp;
            }

            @Override
            public UndoLog undoLog() {
                return undo;
            }
        };
        return new TransactionalStore(STORE, new Owner(STORE), storage.store(STORE), record, spills, Map::of);
    }

    @Test
    void laterTransactions_reuseTheChunksOfEarlierOnes() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        byte[] value = new byte[4_000];
        int transactions = 200;
        var overlay = new Overlay(() -> {}, TaskSetup.noSpills(), undo);

        long allocatedBefore = threads.getCurrentThreadAllocatedBytes();

        for (int transaction = 0; transaction < transactions; transaction++) {
            for (int key = 0; key < KEYS; key++) {
                overlay.put(key(key), value, 0, LogRecord.NO_HEADERS);
            }
            Overlay committed = overlay;
            overlay = committed.next();
            committed.recycle();
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - allocatedBefore)
                .isLessThan((long) transactions * KEYS * value.length / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void randomSteps_agreeWithAMap(int seed) {
        takeRandomSteps(new Random(seed), 400);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void randomSteps_withSpills_agreeWithAMap_andLeaveNothing(
            int seed, @TempDir(factory = InMemoryTempDir.class) Path directory) {
        var budget = new SpillBudget(400_000);
        var spills = new SpillArea(TaskSetup.TASK, directory, budget);
        spills.open();
        store = newStore(spills);

        takeRandomSteps(new Random(seed), 200);
        store.rollback();

        assertThat(rewinds).isPositive();
        assertThat(budget.usedBytes()).isZero();
        assertThat(directory.resolve("uncommitted")).isEmptyDirectory();
    }

    private void takeRandomSteps(Random random, int steps) {
        for (int step = 0; step < steps; step++) {
            switch (random.nextInt(12)) {
                case 0 -> openIterator(random);
                case 1, 2 -> finishIterators();
                case 3 -> writeAndUndo(random);
                case 4, 5, 6 -> sealOrCommit();
                case 7 -> {
                    if (random.nextInt(4) == 0) {
                        rollBack();
                    }
                }
                default -> write(random, random.nextInt(KEYS));
            }
            Bytes key = key(random.nextInt(KEYS));
            assertThat(Bytes.wrap(store.get(key))).isEqualTo(current.get(key));
            boolean forward = random.nextBoolean();
            var nearest = store.nearest(KeyRange.ALL.beyond(key, forward), forward);
            assertThat(nearest == null ? null : nearest.key)
                    .isEqualTo(forward ? current.higherKey(key) : current.lowerKey(key));
            assertThat(store.approximateEntries()).isEqualTo(current.size());
        }
        openIterator(random);
        finishIterators();
    }

    @Test
    void valueChangesItsLengthWithEachWrite_takesBoundedMemory() {
        for (int write = 0; write < 100_000; write++) {
            store.put(key(write % 3), new byte[write % 1_000]);
        }

        assertThat(store.uncommittedBytes()).isLessThan(40_000);
    }

    @Test
    void rowsAreOverwrittenUnderOpenIterators_takeBoundedMemory() {
        store.put(key(0), new byte[1_000]);
        store.put(key(1), new byte[1_000]);

        try (MergedIterator outer = store.iterate(KeyRange.ALL, true)) {
            for (int record = 0; record < 1_000; record++) {
                try (MergedIterator rows = store.iterate(KeyRange.ALL, true)) {
                    for (; rows.isValid(); rows.advance()) {
                        byte[] value = rows.value();
                        value[0]++;
                        store.put(rows.key(), value);
                    }
                }
            }
            outer.advance();
            assertThat(outer.value()).containsOnly(0);
        }

        assertThat(store.uncommittedBytes()).isLessThan(3_000);
    }

    @Test
    void transactionsAreLarge_firstRowsAndCountsTakeLittleMemory() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int rows = 20_000;
        int calls = 200;
        IntStream.range(0, rows).forEach(number -> store.put(key(2 * number), new byte[10]));
        store.freeze();
        store.seal();
        IntStream.range(0, rows).forEach(number -> store.put(key(2 * number + 1), new byte[10]));
        store.iterate(KeyRange.ALL, true).close();
        assertThat(store.approximateEntries()).isEqualTo(2L * rows);

        long allocatedBefore = threads.getCurrentThreadAllocatedBytes();
        for (int call = 1; call <= calls; call++) {
            try (MergedIterator first = store.iterate(KeyRange.ALL, false)) {
                store.put(first.key(), null);
            }
            assertThat(store.approximateEntries()).isEqualTo(2L * rows - call);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - allocatedBefore).isLessThan((long) calls * rows * 10);
    }

    @Test
    void anotherThreadReadsAnIterator_whileRowsOutsideItsRangeChange_itGetsItsSnapshot() {
        int rows = 20_000;
        IntStream.range(0, rows).forEach(number -> store.put(key(rows + number), Ints.toByteArray(number)));
        var random = new Random(1);

        try (MergedIterator upper = store.iterate(KeyRange.ALL.from(key(rows)), true)) {
            CompletableFuture<List<Integer>> read = CompletableFuture.supplyAsync(() -> {
                List<Integer> values = new ArrayList<>();
                for (; upper.isValid(); upper.advance()) {
                    values.add(Ints.fromByteArray(upper.value()));
                }
                return values;
            });
            while (!read.isDone()) {
                store.put(key(random.nextInt(rows)), random.nextBoolean() ? null : new byte[random.nextInt(50)]);
            }

            assertThat(read.join()).isEqualTo(IntStream.range(0, rows).boxed().toList());
        }
    }

    @Test
    void unitOverwritesALargeRowOften_undoLogKeepsFewCopies() {
        undo.start();
        for (int write = 0; write < 100; write++) {
            store.put(key(0), new byte[100_000]);
        }

        assertThat(undo.isRecording()).isFalse();
    }

    private void write(Random random, int count) {
        for (int write = 0; write < count; write++) {
            write(random, key(random.nextInt(KEYS)));
        }
    }

    private void write(Random random, Bytes key) {
        byte[] value = new byte[random.nextInt(300) == 0 ? 70_000 : 300 * random.nextInt(8)];
        Arrays.fill(value, (byte) ++timestamp);
        if (random.nextInt(4) == 0) {
            store.put(key, null);
            current.remove(key);
        } else {
            store.put(key, value);
            current.put(key, Bytes.wrap(value));
        }
        written.remove(key);
        written.put(key, timestamp);
    }

    private void writeAndUndo(Random random) {
        var rows = new TreeMap<>(current);
        var order = new LinkedHashMap<>(written);
        undo.start();
        write(random, 20);
        if (random.nextBoolean()) {
            openIterator(random);
        }
        write(random, 20);
        if (!undo.rollBack()) {
            assertThat(store.open().hasSpilled()).isTrue();
            rewinds++;
            rollBack();
            return;
        }
        undo.giveUp();
        current = rows;
        written = order;
    }

    private void openIterator(Random random) {
        boolean forward = random.nextBoolean();
        var expected = new TreeMap<>(forward ? current : current.descendingMap());
        MergedIterator rows = store.iterate(KeyRange.ALL, forward);
        // As in a queue, the rows that were read change while the iterator is open.
        for (int taken = random.nextInt(40); taken > 0 && !expected.isEmpty(); taken--) {
            var first = expected.pollFirstEntry();
            assertThat(Map.entry(rows.key(), Bytes.wrap(rows.value()))).isEqualTo(first);
            rows.advance();
            write(random, first.getKey());
        }
        checksOfOpenIterators.add(() -> {
            try (rows) {
                expected.forEach((key, value) -> {
                    assertThat(rows.key()).isEqualTo(key);
                    assertThat(Arrays.equals(rows.value(), value.get()))
                            .as("value of %s", key)
                            .isTrue();
                    rows.advance();
                });
                assertThat(rows.isValid()).isFalse();
            }
        });
    }

    private void finishIterators() {
        checksOfOpenIterators.forEach(Runnable::run);
        checksOfOpenIterators.clear();
    }

    private void sealOrCommit() {
        if (sealed == null) {
            List<Map.Entry<Bytes, Long>> logged = new ArrayList<>();
            store.freeze();
            store.open().forEachWrite(write -> logged.add(Map.entry(Bytes.wrap(write.key()), write.timestamp())));
            assertThat(logged).isEqualTo(List.copyOf(written.entrySet()));
            written.clear();
            store.seal();
            sealed = new TreeMap<>(current);
        } else {
            storage.write(List.of(new StoreUpdate(STORE, 0, store.committing().changesOutside(List.of()))));
            store.afterCommit();
            committed = sealed;
            sealed = null;
        }
    }

    private void rollBack() {
        store.rollback();
        written.clear();
        sealed = null;
        current = new TreeMap<>(committed);
    }

    private static Bytes key(int number) {
        return Bytes.wrap(Ints.toByteArray(number));
    }
}
