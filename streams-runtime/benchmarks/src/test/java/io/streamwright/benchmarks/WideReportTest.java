package io.streamwright.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.benchmarks.wide.Family;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WideReportTest {
    @Test
    void familiesOfDifferentSizes_eachCountsOnce() {
        var report = new WideReport(List.of(larger(Family.JOINS, 2), larger(Family.JOINS, 8), larger(Family.START, 1)));

        assertThat(report.mean(true, Cost::seconds)).isCloseTo(2, within(1e-9));
    }

    @Test
    void otherSizesBaselinesFailuresAndMissingFigures_doNotCount() {
        var report = new WideReport(List.of(
                larger(Family.JOINS, 3),
                larger(Family.IDLE, Double.NaN),
                line(Family.JOINS, false, false, true, 100),
                line(Family.CALLS, true, true, true, 100),
                line(Family.SCANS, true, false, false, 100)));

        assertThat(report.mean(true, Cost::seconds)).isCloseTo(3, within(1e-9));
    }

    private static WideReport.Line larger(Family family, double ratio) {
        return line(family, true, false, true, ratio);
    }

    private static WideReport.Line line(
            Family family, boolean isLarger, boolean hasBaseline, boolean passed, double ratio) {
        return new WideReport.Line(
                family, "row", 1_000, isLarger, hasBaseline, passed, new Cost(1, 1, 1), new Cost(ratio, 1, 1));
    }
}
