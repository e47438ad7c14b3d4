package io.streamwright.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LedgerCostTest {
    @ParameterizedTest
    @CsvSource({"1000, 0, true", "1000, 50, true", "1000, 200, false", "20000, 0, false"})
    void growingOrLongLatency_isNotKeepingUp(long firstMs, long growthMsPerSecond, boolean keptUp) {
        long[] latenciesMs = LongStream.range(0, 10)
                .map(second -> firstMs + second * growthMsPerSecond)
                .toArray();

        assertThat(LedgerCost.keptUp(latenciesMs, 10)).isEqualTo(keptUp);
    }
}
