package io.streamwright.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.streamwright.benchmarks.trial.Engine;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ComparisonTest {
    private static final Engine ENGINE = Engine.STREAMWRIGHT_KAFKA;

    private final Comparison<Double> comparison = new Comparison<>();

    @Test
    void pairedRatio_isUnaffectedByDrift() {
        comparison.on().of(ENGINE).addAll(List.of(110.0, 55.0, 11.0));
        comparison.off().of(ENGINE).addAll(List.of(100.0, 50.0, 10.0));

        assertThat(pairedRatio(-2)).isCloseTo(1.1, within(1e-6));
        assertThat(pairedRatio(2)).isCloseTo(1.1, within(1e-6));
    }

    @Test
    void pairsThatDisagree_widenTheInterval() {
        comparison.on().of(ENGINE).addAll(List.of(20.0, 10.0));
        comparison.off().of(ENGINE).addAll(List.of(10.0, 20.0));

        assertThat(pairedRatio(-2)).isCloseTo(0.25, within(1e-6));
        assertThat(pairedRatio(0)).isCloseTo(1, within(1e-6));
        assertThat(pairedRatio(2)).isCloseTo(4, within(1e-6));
    }

    @Test
    void onePair_givesNoRatio() {
        comparison.on().of(ENGINE).add(20.0);
        comparison.off().of(ENGINE).add(10.0);

        assertThat(pairedRatio(0)).isNaN();
    }

    private double pairedRatio(int standardErrors) {
        return comparison.pairedRatio(ENGINE, Double::doubleValue, standardErrors);
    }
}
