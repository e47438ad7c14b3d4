package io.streamwright.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.loop.Clock;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.MetricConfig;
import org.junit.jupiter.api.Test;

final class RecentRatioTest {
    private static final long WINDOW_MS = TimeUnit.HOURS.toMillis(1);

    private final MetricConfig windows = new MetricConfig().samples(2).timeWindow(1, TimeUnit.HOURS);

    private long part = 500;
    private long whole = 500;

    @Test
    void growthBeforeTheOldestWindow_isForgotten() {
        RecentRatio ratio = RecentRatio.of(() -> part, () -> whole, windows);
        long startMs = Clock.system().monotonicMs();
        assertThat(ratio.measure(windows, 0)).isNaN();

        part += 10;
        whole += 10;
        ratio.advance(startMs + WINDOW_MS);
        whole += 10;
        assertThat(ratio.measure(windows, 0)).isEqualTo(0.5);

        ratio.advance(startMs + 2 * WINDOW_MS);
        assertThat(ratio.measure(windows, 0)).isZero();
    }

    @Test
    void rateInTheFirstWindow_isSpreadOverAWholeWindow() {
        RecentRatio rate = RecentRatio.perSecond(() -> part, windows);

        part += 7;

        assertThat(rate.measure(windows, 0)).isEqualTo(7.0 / 3600);
    }
}
