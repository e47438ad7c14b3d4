package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.testing.LongRuns;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The memory tier under a join or sessions, whose keys are in no order of time. */
final class TimedRowsInMemoryTest {
    private static final String STORE = "store";
    private static final int KEYS = 50;
    private static final long[] BUDGETS = {0, 3_000, 20_000, 60_000};

    private final FakeDisk disk = new FakeDisk();
    private final NavigableMap<Bytes, byte[]> model = new TreeMap<>();

    @Test
    void stateOfTenTimesTheBudget_recentRowsAreReadWithoutTheDisk() {
        try (TieredStorage storage = open(100_000)) {
            CommittedStore store = storage.store(STORE);
            disk.reads.set(0);
            for (long timeMs = 1; timeMs < 600; timeMs++) {
                Map<Bytes, byte[]> rows = new HashMap<>();
                for (int id = 0; id < KEYS; id++) {
                    assertThat(store.get(key(id, timeMs))).isNull();
                    checkScan(store, id, Math.max(0, timeMs - 2), true);
                    rows.put(key(id, timeMs), new byte[8]);
                }
                commit(storage, timeMs, rows);
            }
            assertThat(disk.reads).hasValue(0);

            checkScan(store, 0, 0, true);
            assertThat(disk.reads).hasPositiveValue();
        }
    }

    @Test
    void scansOfAllTimes_evictNoRowThatIsOftenRead() {
        try (TieredStorage storage = open(100_000)) {
            CommittedStore store = storage.store(STORE);
            int misses = 0;
            for (long timeMs = 1; timeMs < 300; timeMs++) {
                Map<Bytes, byte[]> rows = new HashMap<>();
                for (int id = 0; id < KEYS; id++) {
                    rows.put(key(id, timeMs), new byte[8]);
                }
                commit(storage, timeMs, rows);
                disk.reads.set(0);
                assertThat(store.get(key(0, 1))).isNotNull();
                misses += disk.reads.get() > 0 ? 1 : 0;
                IntStream.range(0, 5).forEach(any -> checkScan(store, 0, 0, true));
            }
            assertThat(misses)
                    .as("only the first eviction follows scans in memory")
                    .isEqualTo(1);
        }
    }

    static LongStream seeds() {
        return LongRuns.seeds(12, 1_000);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void lateWritesDeletionsAndRestores_readsAgreeWithASortedMap(long seed) {
        var random = new Random(seed);
        try (TieredStorage storage = open(BUDGETS[(int) (seed % BUDGETS.length)])) {
            CommittedStore store = storage.store(STORE);
            for (int timeMs = 1; timeMs < 200; timeMs++) {
                Map<Bytes, byte[]> rows = new HashMap<>();
                for (int count = random.nextInt(60); count > 0; count--) {
                    rows.put(
                            key(random.nextInt(KEYS), before(timeMs, random)),
                            random.nextInt(4) == 0 ? null : Longs.toByteArray(random.nextLong()));
                }
                commit(storage, timeMs, rows);
                if (random.nextInt(40) == 0) {
                    storage.spill(STORE, random.nextBoolean());
                }
                for (int count = random.nextInt(20); count > 0; count--) {
                    Bytes key = key(random.nextInt(KEYS), before(timeMs, random));
                    assertThat(store.get(key)).isEqualTo(model.get(key));
                    checkScan(store, random.nextInt(KEYS), before(timeMs, random), random.nextBoolean());
                }
            }
        }
        IntStream.range(0, KEYS).forEach(id -> checkScan(disk.store(STORE), id, 0, true));
    }

    private static int before(int timeMs, Random random) {
        return timeMs - random.nextInt(Math.min(timeMs, 1 << random.nextInt(7)));
    }

    private TieredStorage open(long budget) {
        return new TieredStorage(
                new TaskId(0, 0), disk, new StateMemory(), budget, new FlushLimits(1, 1 << 20, 700, 0), Clock.system());
    }

    private void commit(TieredStorage storage, long timeMs, Map<Bytes, byte[]> rows) {
        rows.forEach((key, value) -> model.compute(key, (same, before) -> value));
        storage.write(List.of(new StoreUpdate(STORE, timeMs, receiver -> rows.forEach(receiver::accept))));
        storage.store(STORE).noteNewest(timeMs, Long.BYTES);
    }

    private void checkScan(CommittedStore store, int id, long fromMs, boolean forward) {
        var range = new KeyRange(key(id, fromMs), key(id, Long.MAX_VALUE));
        Map<Bytes, Bytes> found = new HashMap<>();
        try (BytesIterator rows = store.iterateSince(fromMs, range, forward)) {
            for (; rows.isValid(); rows.advance()) {
                found.put(rows.key(), Bytes.wrap(rows.value()));
            }
        }
        assertThat(found).isEqualTo(Maps.transformValues(range.of(model), Bytes::wrap));
    }

    private static Bytes key(int id, long timeMs) {
        return Bytes.wrap(KeyBytes.withPrefix(id, Longs.toByteArray(timeMs)));
    }
}
