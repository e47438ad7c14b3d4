package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeySortTest {
    private static final byte[] ALPHABET = {0, 0, 0, 0, 0, 0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 50, 20_000})
    void keysThatArePrefixesOrDifferLate_areSortedAsUnsignedBytes(int count) {
        Random random = new Random(count);
        var arena = new EntryArena();
        Set<Bytes> keys = new TreeSet<>();
        while (keys.size() < count) {
            byte[] key = new byte[random.nextInt(24)];
            for (int index = 0; index < key.length; index++) {
                key[index] = ALPHABET[random.nextInt(ALPHABET.length)];
            }
            if (keys.add(Bytes.wrap(key))) {
                arena.append(key, new byte[] {-1});
            }
        }

        assertThat(Arrays.stream(KeySort.sorted(arena))
                        .mapToObj(arena::key)
                        .map(Bytes::wrap)
                        .toList())
                .isEqualTo(List.copyOf(keys));
    }
}
