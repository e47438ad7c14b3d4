package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.topology.RowKind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LiveRowsTest {
    @Test
    void moreKeysThanItFollows_findsEachSurvivor_andNoneIfAllAreDeleted() {
        int keys = 40;
        for (int survivor = 0; survivor <= keys; survivor++) {
            List<LogRecord> records = new ArrayList<>();
            for (int index = 0; index < 2 * keys; index++) {
                byte[] value = index < keys || index - keys == survivor ? new byte[1] : null;
                records.add(new LogRecord(index, 0, new byte[] {(byte) (index % keys)}, value, LogRecord.NO_HEADERS));
            }

            assertThat(LiveRows.existIn(visitor -> records.stream().allMatch(visitor), RowKind.SUPPRESSED, 3))
                    .isEqualTo(survivor < keys);
        }
    }
}
