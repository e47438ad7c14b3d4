package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import io.streamwright.store.window.WindowKey;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;

/** A table sorts its entries only for scans that need it. */
final class ScanIndexTest {
    private static final int SUFFIX_BYTES = Long.BYTES + Integer.BYTES;
    private static final long SPAN_MS = 10;
    private static final byte[] KEY = {7};

    private EntryTable table = new EntryTable();

    @Test
    void keyHasManyRowsAtOtherTimes_itsLookupSortsNothing() {
        assertThat(count(KeyRange.ALL, null)).as("the check of a new store").isZero();
        addRows(0, 50_000);

        assertThat(lookUp(20_005, 20_014)).isEqualTo(10);
        addRows(50_000, 50_003);
        assertThat(lookUp(49_998, 50_007)).isEqualTo(5);

        assertThat(table.scans().isSorted()).isFalse();
    }

    @Test
    void wideScan_keepsTheTableSortedUntilACopyHasHadNone() {
        addRows(0, 1_000);

        assertThat(lookUp(0, 499)).isEqualTo(500);
        table = table.copy(any -> true);
        assertThat(table.scans().isSorted()).isTrue();

        assertThat(lookUp(5, 14)).isEqualTo(10);
        table = table.copy(any -> true);
        assertThat(lookUp(5, 14)).isEqualTo(10);
        assertThat(table.scans().isSorted()).isFalse();
    }

    private void addRows(long fromMs, long endMs) {
        for (long timeMs = fromMs; timeMs < endMs; timeMs++) {
            table.putDirty(WindowKey.of(KEY, timeMs, 0), new byte[1], true);
        }
    }

    private int lookUp(long fromMs, long toMs) {
        byte[] lowest = WindowKey.of(KEY, fromMs, 0);
        return count(
                KeyRange.closed(Bytes.wrap(lowest), Bytes.wrap(WindowKey.of(KEY, toMs, Integer.MAX_VALUE))),
                new KeyWindows(lowest, SUFFIX_BYTES, fromMs, toMs, SPAN_MS));
    }

    private int count(KeyRange range, KeyWindows windows) {
        List<Integer> found = new ArrayList<>();
        table.scans().scan(range, windows, true, found::add);
        return found.size();
    }
}
