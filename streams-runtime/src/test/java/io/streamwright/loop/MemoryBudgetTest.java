package io.streamwright.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryBudgetTest {
    @ParameterizedTest
    @CsvSource({
        "256, 128, 16",
        "512, 128, 52",
        "1024, 768, 20",
        "1024, 256, 128",
        "1792, 1024, 128",
        "4096, 1024, 512",
        "65536, 1024, 512",
        "14336, 8192, 1024"
    })
    void containerAndHeap_bothLimitTheCache(long totalMib, long heapMib, long cacheMib) {
        assertThat(budget(totalMib, heapMib).rocksDbCacheBytes() >> 20).isEqualTo(cacheMib);
    }

    @Test
    void unknownContainer_keepsTheUsualSizes() {
        var budget = new MemoryBudget(OptionalLong.empty(), 1L << 30);

        assertThat(budget.rocksDbCacheBytes()).isEqualTo(128L << 20);
        assertThat(budget.fitted(1_000)).isEqualTo(1_000);
        assertThat(budget.shortage(true)).isEmpty();
    }

    @Test
    void heapLeavesTooLittle_warnsWithARemedyThatSuffices() {
        assertThat(budget(512, 384).shortage(true))
                .get()
                .asString()
                .contains("has 512 MiB", "grow to 384 MiB", "by 96 MiB");
        assertThat(budget(512, 384 - 96).shortage(true)).isEmpty();
    }

    private static MemoryBudget budget(long totalMib, long heapMib) {
        return new MemoryBudget(OptionalLong.of(totalMib << 20), heapMib << 20);
    }
}
