package io.streamwright.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WriteOrderTableTest {
    private final WriteOrderTable<Key> table = new WriteOrderTable<>(0);

    @Test
    void emptyTable_hasNoEntries() {
        assertThat(table.prefetch(new int[] {0, -1})).containsExactly(false, false);
        assertThat(table.find(bytes(0), 0)).isNull();

        assertThat(inOrder()).isEmpty();
    }

    /** With fewer hashes than keys, different keys have equal hashes. */
    @ParameterizedTest
    @CsvSource({"1, 1", "7, 7", "300, 300", "300, 5"})
    void randomWrites_areListedInTheOrderOfTheLastWrites(int keys, int hashes) {
        Random random = new Random(keys + hashes);
        Set<Integer> expected = new LinkedHashSet<>();
        for (int write = 0; write < 2_000; write++) {
            int key = random.nextInt(keys);
            int hash = key % hashes * 0x9E3779B9;
            assertThat(table.prefetch(new int[] {hash}))
                    .containsExactly(expected.stream().anyMatch(known -> known % hashes == key % hashes));
            Key found = table.find(bytes(key), hash);
            assertThat(found != null).isEqualTo(expected.remove(key));
            if (found == null) {
                table.add(new Key(key), hash);
            } else {
                assertThat(table.get(found.id())).isSameAs(found);
                table.written(found);
            }
            expected.add(key);

            assertThat(inOrder()).isEqualTo(List.copyOf(expected));
            assertThat(table.size()).isEqualTo(expected.size());
        }
    }

    @Test
    void writesDuringAVisit_changeNeitherItsOrderNorItsEntries() {
        List<Integer> keys = IntStream.range(0, 300).boxed().toList();
        keys.forEach(key -> table.add(new Key(key), key));
        List<Integer> visited = new ArrayList<>();

        table.forEach(entry -> {
            visited.add(entry.number);
            table.written(table.get(299 - entry.number));
            table.add(new Key(300 + entry.number), 300 + entry.number);
        });

        assertThat(visited).isEqualTo(keys);
    }

    private static byte[] bytes(int key) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
    }

    private List<Integer> inOrder() {
        List<Integer> keys = new ArrayList<>();
        table.forEach(entry -> keys.add(entry.number));
        return keys;
    }

    private static final class Key extends WriteOrderTable.Entry {
        private final int number;

        Key(int number) {
            super(bytes(number));
            this.number = number;
        }
    }
}
