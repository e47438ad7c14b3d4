package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchedLookupsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largeRowsAfterSmallOnes_batchEndsEarly_andNoRowSeemsAbsent(boolean isInFile, @TempDir Path directory) {
        var layout = new StoreLayout("rows", ValueLayout.PLAIN, Optional.of(new TopicPartition("changelog", 0)), true);
        List<Bytes> keys = IntStream.range(0, 256)
                .mapToObj(key -> Bytes.wrap(Ints.toByteArray(key)))
                .toList();
        var update = new StoreUpdate(
                "rows",
                1,
                rows -> keys.forEach(key -> rows.accept(key, new byte[keys.indexOf(key) < 20 ? 1 : 50_000])));
        try (CommittedStorage storage = new RocksDbStorageProvider()
                .open(new TaskId(0, 0), directory, List.of(layout), FlushLimits.DEFAULT, Map.of())) {
            if (isInFile) {
                storage.writeInBulk(update);
            } else {
                storage.write(List.of(update));
            }

            assertThat(storage.store("rows").getAll(keys))
                    .doesNotContainNull()
                    .hasSizeBetween(ParallelReads.SLICE_KEYS, 150);
        }
    }
}
