package io.streamwright.change.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DigestTableTest {
    private static final int KEYS = 10_000;
    private static final int MAX_HEAP_BYTES = 100_000;

    @TempDir
    Path directory;

    @Test
    void manyKeys_leaveTheHeap() {
        var table = new DigestTable(MAX_HEAP_BYTES, directory);

        assertKeepsLastValues(table);

        assertThat(table.heapBytes()).isLessThanOrEqualTo(MAX_HEAP_BYTES);
    }

    @Test
    void noWritableDirectory_keysStayOnTheHeap() {
        assertKeepsLastValues(new DigestTable(MAX_HEAP_BYTES, directory.resolve("missing")));
    }

    private static void assertKeepsLastValues(DigestTable table) {
        for (int key = 0; key < KEYS; key++) {
            table.put(Hashing.sha256().hashInt(key), KEYS);
            table.put(Hashing.sha256().hashInt(key), key);
        }
        assertThat(table.size()).isEqualTo(KEYS);
        assertThat(IntStream.range(0, 2 * KEYS))
                .allMatch(key -> table.get(Hashing.sha256().hashInt(key)).orElse(-1) == (key < KEYS ? key : -1));
    }
}
