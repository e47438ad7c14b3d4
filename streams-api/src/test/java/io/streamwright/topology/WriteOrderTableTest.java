package io.streamwright.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WriteOrderTableTest {
    private final WriteOrderTable<Integer, Key> table = new WriteOrderTable<>(0);

    @Test
    void emptyTable_hasNoEntries() {
        table.touch(new int[] {0, -1});

        assertThat(table.find(0, 0)).isNull();
        assertThat(table.latest()).isNull();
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
            table.touch(new int[] {hash});
            Key found = table.find(key, hash);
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
            assertThat(table.latest()).isSameAs(table.find(key, hash));
            assertThat(table.anyMatch(entry -> entry.hasKey(3))).isEqualTo(expected.contains(3));
        }
    }

    private List<Integer> inOrder() {
        List<Integer> keys = new ArrayList<>();
        table.forEach(entry -> keys.add(entry.key));
        return keys;
    }

    private static final class Key extends WriteOrderTable.Entry<Integer> {
        private final int key;

        Key(int key) {
            this.key = key;
        }

        @Override
        protected boolean hasKey(Integer other) {
            return key == other;
        }
    }
}
