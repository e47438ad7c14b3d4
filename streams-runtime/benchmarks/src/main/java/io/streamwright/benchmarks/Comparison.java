package io.streamwright.benchmarks;

import io.streamwright.examples.Console;
import java.util.function.ToDoubleFunction;

/** The results of one workload with a feature turned on and off. */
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
                .print(console);
    }
}
