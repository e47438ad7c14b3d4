package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.testing.LongRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Under eviction, write-behind and crashes, each store is a sorted map, and the disk holds one commit of all stores. */
@Tag("slow")
final class TieredStorageModelTest {
    private static final List<String> STORES = List.of("scanned", "looked-up");
    private static final long[] BUDGETS = {0, 3_000, 20_000, 60_000, 1 << 24};
    private static final byte[] ALPHABET = {0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};

    private final StateMemory memory = new StateMemory();
    /** The content of all stores, by position. */
    private final List<Map<String, NavigableMap<Bytes, byte[]>>> commits = new ArrayList<>();
    /** Checks and closes readers that were opened on earlier commits. */
    private final List<Runnable> openReaders = new ArrayList<>();

    private FakeDisk disk = new FakeDisk();
    private Random random;
    private long budget;
    private TieredStorage storage;

    static IntStream seeds() {
        return LongRuns.seeds(10, 1_000).mapToInt(Math::toIntExact);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void randomOperations_agreeWithSortedMaps(int seed) {
        random = new Random(seed);
        budget = BUDGETS[seed % BUDGETS.length];
        commits.add(Map.of(STORES.get(0), new TreeMap<>(), STORES.get(1), new TreeMap<>()));
        open();
        for (int step = 0; step < 200; step++) {
            commit();
            assertThat(memory.usedBytes()).isLessThanOrEqualTo(budget);
            STORES.forEach(this::lookUp);
            for (int scan = 0; scan < 8; scan++) {
                openScan(STORES.get(0)).run();
            }
            String name = STORES.get(random.nextInt(2));
            switch (random.nextInt(40)) {
                case 0 -> crash();
                case 1, 2 -> openReaders.add(openScan(name));
                case 3, 4 -> openReaders.add(openSnapshot(name));
                case 5, 6 -> finishReaders();
                case 7 ->
                    assertThat(storage.store(name).approximateEntries())
                            .isEqualTo(model(name).size());
                case 8, 9 -> spill(name);
                default -> {}
            }
        }
        close();
        assertThat(checkDisk()).isEqualTo(commits.size() - 1);
    }

    private void open() {
        storage = new TieredStorage(
                new TaskId(0, 0), disk, memory, budget, new FlushLimits(1, 1 << 20, 700, 0), Clock.system());
    }

    private void close() {
        finishReaders();
        storage.close();
        assertThat(memory.usedBytes()).isZero();
    }

    private void spill(String name) {
        storage.spill(name, random.nextBoolean());
        lookUp(name);
        storage.flush(); // the other store follows
        storage.flush(); // waits for that
    }

    private void crash() {
        FakeDisk found = disk.afterCrash();
        close();
        disk = found;
        commits.subList(checkDisk() + 1, commits.size()).clear();
        open();
    }

    private int checkDisk() {
        int position = (int) disk.position(STORES.get(0)).orElse(0);
        for (String name : STORES) {
            assertThat(disk.position(name).orElse(0)).isEqualTo(position);
            check(
                    disk.store(name).iterate(KeyRange.ALL, true),
                    commits.get(position).get(name));
        }
        return position;
    }

    private void commit() {
        Map<String, NavigableMap<Bytes, byte[]>> next = new HashMap<>();
        List<StoreUpdate> updates = new ArrayList<>();
        for (String name : STORES) {
            NavigableMap<Bytes, byte[]> content = new TreeMap<>(model(name));
            Optional<KeyRange> dropped =
                    random.nextInt(25) == 0 ? Optional.of(range()).filter(range -> !range.isEmpty()) : Optional.empty();
            dropped.ifPresent(range -> range.of(content).clear());
            Map<Bytes, byte[]> changes = new LinkedHashMap<>();
            if (random.nextInt(25) == 0) {
                range().of(content).keySet().forEach(key -> changes.put(key, null));
            }
            for (int count = random.nextInt(120); count > 0; count--) {
                changes.put(key(), random.nextInt(5) == 0 ? null : value());
            }
            changes.forEach((key, value) -> content.compute(key, (same, before) -> value));
            next.put(name, content);
            updates.add(new StoreUpdate(name, commits.size(), dropped, receiver -> changes.forEach(receiver::accept)));
        }
        storage.write(updates);
        commits.add(next);
    }

    private void lookUp(String name) {
        List<Bytes> keys = Stream.generate(this::key).limit(random.nextInt(30)).toList();
        if (random.nextBoolean()) {
            storage.store(name).prefetch(keys.stream().map(Bytes::get).toList());
        }
        keys.forEach(key ->
                assertThat(storage.store(name).get(key)).isEqualTo(model(name).get(key)));
    }

    private Runnable openScan(String name) {
        KeyRange range = range();
        boolean forward = random.nextBoolean();
        NavigableMap<Bytes, byte[]> expected = range.of(model(name));
        BytesIterator entries = storage.store(name).iterate(range, forward);
        return () -> check(entries, forward ? expected : expected.descendingMap());
    }

    private Runnable openSnapshot(String name) {
        NavigableMap<Bytes, byte[]> expected = model(name);
        CommittedSnapshot snapshot = storage.store(name).snapshot();
        Runnable check = () -> {
            Stream.generate(this::key)
                    .limit(50)
                    .forEach(key -> assertThat(snapshot.get(key)).isEqualTo(expected.get(key)));
            check(snapshot.iterate(KeyRange.ALL, true), expected);
        };
        check.run();
        return () -> {
            check.run();
            snapshot.close();
        };
    }

    private void finishReaders() {
        openReaders.forEach(Runnable::run);
        openReaders.clear();
    }

    private static void check(BytesIterator entries, Map<Bytes, byte[]> expected) {
        List<Bytes> found = new ArrayList<>();
        try (entries) {
            for (; entries.isValid(); entries.advance()) {
                Collections.addAll(found, entries.key(), Bytes.wrap(entries.value()));
            }
        }
        List<Bytes> wanted = new ArrayList<>();
        expected.forEach((key, value) -> Collections.addAll(wanted, key, Bytes.wrap(value)));
        assertThat(found).isEqualTo(wanted);
    }

    private NavigableMap<Bytes, byte[]> model(String name) {
        return commits.getLast().get(name);
    }

    private KeyRange range() {
        return new KeyRange(random.nextInt(8) == 0 ? null : key(), random.nextInt(8) == 0 ? null : key());
    }

    /** Keys that are empty, prefixes of each other, or differ only after many equal bytes. */
    private Bytes key() {
        int stride = 1 + 4 * random.nextInt(3);
        byte[] key = new byte[stride * Math.min(4, random.nextInt(12))];
        for (int index = 0; index < key.length; index += stride) {
            key[index] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return Bytes.wrap(key);
    }

    private byte[] value() {
        byte[] value = new byte[random.nextInt(3_000) == 0 ? 70_000 : 4 * random.nextInt(3)];
        random.nextBytes(value);
        return value;
    }
}
