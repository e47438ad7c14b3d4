package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.store.committed.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyOrderTest {
    private static final byte[] DIGITS = {0, 1, (byte) 0x80, (byte) 0xFF};

    private final EntryArena arena = new EntryArena();
    private final KeyOrder order = new KeyOrder(arena);
    private final NavigableMap<Bytes, Integer> expected = new TreeMap<>();

    /** The prefix moves the bytes that differ into, between and behind the heads that the index compares first. */
    @ParameterizedTest
    @ValueSource(ints = {0, 5, 8, 13, 20})
    void randomInsertionsAndRemovals_scanLikeASortedMap(int prefixBytes) {
        Random random = new Random(prefixBytes);
        for (int step = 1; step <= 6_000; step++) {
            Bytes key = randomKey(random, prefixBytes);
            if (!expected.containsKey(key)) {
                int address = arena.append(key.get(), null);
                order.insert(key.get(), address);
                expected.put(key, address);
            }
            if (step % 1_000 == 0) { // enough to empty whole blocks
                expected.tailMap(key).keySet().stream().limit(200).toList().forEach(this::remove);
            }
            if (step % 20 == 0) {
                Bytes other = randomKey(random, prefixBytes);
                boolean ascending = key.compareTo(other) < 0;
                checkScan(ascending ? key : other, ascending ? other : key, random.nextBoolean());
            }
        }
    }

    private static Bytes randomKey(Random random, int prefixBytes) {
        byte[] key = new byte[prefixBytes + random.nextInt(9)];
        for (int index = prefixBytes; index < key.length; index++) {
            key[index] = DIGITS[random.nextInt(DIGITS.length)];
        }
        return Bytes.wrap(key);
    }

    private void remove(Bytes key) {
        order.remove(key.get());
        expected.remove(key);
    }

    private void checkScan(Bytes start, Bytes end, boolean forward) {
        List<Integer> ids = new ArrayList<>();
        order.scan(new KeyRange(start, end), forward, ids::add);

        NavigableMap<Bytes, Integer> range = expected.subMap(start, true, end, false);
        assertThat(ids).isEqualTo(List.copyOf((forward ? range : range.descendingMap()).values()));
    }
}
