package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Collections2;
import com.google.common.primitives.Ints;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

final class FirstRowsTest {
    @Test
    void rowsInAnyOrder_batchEndsWithTheRowThatReachesALimit() {
        assertKeepsThree(3, 1_000);
        assertKeepsThree(4, 50);
    }

    private static void assertKeepsThree(int maxRows, long maxBytes) {
        int[] sizes = {1, 1, 100, 1, 100, 1};
        for (List<Integer> order : Collections2.permutations(List.of(0, 1, 2, 3, 4, 5))) {
            var first = new FirstRows(maxRows, maxBytes);

            order.forEach(key -> first.offer(Bytes.wrap(Ints.toByteArray(key)), new byte[sizes[key]]));

            assertThat(first.rows().keySet())
                    .map(key -> Ints.fromByteArray(key.get()))
                    .containsExactly(0, 1, 2);
        }
    }
}
