package io.streamwright.benchmarks;

import com.google.common.collect.Streams;
import com.google.common.math.Stats;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.examples.Console;
import java.util.function.ToDoubleFunction;

/** The results of one workload with a feature turned on and off. Results at the same index are from adjacent trials. */
record Comparison<R>(Results<R> on, Results<R> off) {
    Comparison() {
        this(new Results<>(), new Results<>());
    }

    Results<R> side(boolean isOn) {
        return isOn ? on : off;
    }

    void print(String title, String format, ToDoubleFunction<R> figure, Console console) {
        new Table<>(title, on)
                .median("median on", format, figure)
                .column("spread on", "%.0f %%", engine -> on.spread(engine, figure))
                .column("median off", format, engine -> off.median(engine, figure))
                .column("spread off", "%.0f %%", engine -> off.spread(engine, figure))
                .column("on vs off", "%.2fx", engine -> on.median(engine, figure) / off.median(engine, figure))
                .column("paired", "%.2fx", engine -> pairedRatio(engine, figure, 0))
                .column("paired low", "%.2fx", engine -> pairedRatio(engine, figure, -2))
                .column("paired high", "%.2fx", engine -> pairedRatio(engine, figure, 2))
                .print(console);
    }

    /**
     * Returns the geometric mean of the ratios of adjacent trials, moved by a number of standard errors; NaN with fewer
     * than two pairs. A drift of the machine affects both trials of a pair, and cancels out.
     */
    double pairedRatio(Engine engine, ToDoubleFunction<R> figure, int standardErrors) {
        Stats logarithms = Stats.of(Streams.zip(
                        on.of(engine).stream(),
                        off.of(engine).stream(),
                        (with, without) -> Math.log(figure.applyAsDouble(with) / figure.applyAsDouble(without)))
                .toList());
        if (logarithms.count() < 2) {
            return Double.NaN;
        }
        double standardError = logarithms.sampleStandardDeviation() / Math.sqrt((double) logarithms.count());
        return Math.exp(logarithms.mean() + standardErrors * standardError);
    }
}
