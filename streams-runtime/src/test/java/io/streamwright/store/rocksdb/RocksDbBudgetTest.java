package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RocksDbBudgetTest {
    @ParameterizedTest
    @CsvSource({
        "0, 1024, 128",
        "512, 128, 128",
        "1792, 1024, 128",
        "4096, 1024, 512",
        "65536, 1024, 512",
        "14336, 8192, 1024"
    })
    void memoryAndHeap_bothLimitTheCache(long memoryMib, long heapMib, long cacheMib) {
        assertThat(RocksDbBudget.of(2, memoryMib << 20, heapMib << 20).cacheBytes())
                .isEqualTo(cacheMib << 20);
    }
}
