package io.streamwright.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeapShareTest {
    @ParameterizedTest
    @CsvSource({"128, 16", "256, 42", "511, 127", "512, 128", "65536, 16384"})
    void cachedState_isAQuarterOfALargeHeapAndLessOfASmallOne(long heapMebibytes, long shareMebibytes) {
        assertThat(HeapShare.CACHED_STATE.of(heapMebibytes << 20) >> 20).isEqualTo(shareMebibytes);
    }

    @ParameterizedTest
    @CsvSource({"256, 96, 96", "320, 240, 128", "512, 128, 128", "512, 384, 165", "1024, 768, 488", "4096, 3072, 3072"})
    void heapLeavesTooLittleOfItsContainer_theSharesDivideWhatFits(long totalMib, long heapMib, long plannedMib) {
        assertThat(HeapShare.plannedHeapBytes(OptionalLong.of(totalMib << 20), heapMib << 20) >> 20)
                .isEqualTo(plannedMib);
    }
}
