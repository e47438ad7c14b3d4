package io.streamwright.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HeapShareTest {
    @ParameterizedTest
    @CsvSource({"128, 16", "256, 42", "511, 127", "512, 128", "65536, 16384"})
    void cachedState_isAQuarterOfALargeHeapAndLessOfASmallOne(long heapMebibytes, long shareMebibytes) {
        assertThat(HeapShare.CACHED_STATE.of(heapMebibytes << 20) >> 20).isEqualTo(shareMebibytes);
    }
}
