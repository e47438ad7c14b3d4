package io.streamwright.store.committed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The hash has a random seed, so the limits leave room for chance collisions. */
final class KeyBytesTest {
    private static final int MAX_LENGTH = 26;

    @Test
    void hashOfASlice_ignoresTheBytesAroundIt() {
        byte[] bytes = new byte[MAX_LENGTH + 16];
        new Random(1).nextBytes(bytes);

        for (int end = 8; end <= 8 + MAX_LENGTH; end++) {
            assertThat(KeyBytes.hash(bytes, 8, end)).isEqualTo(KeyBytes.hash(Arrays.copyOfRange(bytes, 8, end)));
        }
    }

    @Test
    void everyBitOfAKey_changesItsHash() {
        for (int length = 1; length <= MAX_LENGTH; length++) {
            Set<Integer> hashes = new HashSet<>();
            for (int bit = 0; bit < length * Byte.SIZE; bit++) {
                byte[] key = new byte[length];
                key[bit / Byte.SIZE] = (byte) (1 << (bit % Byte.SIZE));
                hashes.add(KeyBytes.hash(key));
            }
            hashes.remove(KeyBytes.hash(new byte[length]));

            assertThat(hashes).as("length %d", length).hasSizeGreaterThanOrEqualTo(length * Byte.SIZE - 2);
        }
    }

    @Test
    void consecutiveNumbers_spreadOverTheSlotsOfATable() {
        long usedSlots = LongStream.range(0, 1 << 16)
                .mapToInt(number -> KeyBytes.hash(Longs.toByteArray(number)) & 0xFFFF)
                .distinct()
                .count();

        assertThat(usedSlots).as("random hashes use about 41,400").isGreaterThan(39_000);
    }
}
