package io.streamwright.benchmarks;

import com.google.common.math.Quantiles;
import io.streamwright.benchmarks.trial.Engine;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** The results of all runs of one workload, by engine. A figure without a successful run is NaN. */
record Results<R>(Map<Engine, List<R>> runs) {
    Results() {
        this(new EnumMap<>(Engine.class));
    }

    /** Returns the modifiable list of an engine's results. */
    List<R> of(Engine engine) {
        return runs.computeIfAbsent(engine, key -> new ArrayList<>());
    }

    <P> Results<P> map(Function<R, P> part) {
        Results<P> parts = new Results<>();
        runs.forEach((engine, all) -> all.stream().map(part).forEach(parts.of(engine)::add));
        return parts;
    }

    double median(Engine engine, ToDoubleFunction<R> figure) {
        double[] values = values(engine, figure).toArray();
        return values.length == 0 ? Double.NaN : Quantiles.median().compute(values);
    }

    /** Returns the range of a figure in percent of its median. */
    double spread(Engine engine, ToDoubleFunction<R> figure) {
        double[] sorted = values(engine, figure).sorted().toArray();
        return sorted.length < 2 ? Double.NaN : 100 * (sorted[sorted.length - 1] - sorted[0]) / median(engine, figure);
    }

    /** Returns the ratio of an engine's median to the highest median among its peers. */
    double ratio(Engine engine, Predicate<Engine> peers, ToDoubleFunction<R> figure) {
        return median(engine, figure) / highest(peers, figure);
    }

    /** Returns the highest median among some engines. */
    double highest(Predicate<Engine> peers, ToDoubleFunction<R> figure) {
        return runs.keySet().stream()
                .filter(peers)
                .mapToDouble(peer -> median(peer, figure))
                .filter(Double::isFinite)
                .max()
                .orElse(Double.NaN);
    }

    private DoubleStream values(Engine engine, ToDoubleFunction<R> figure) {
        return runs.getOrDefault(engine, List.of()).stream().mapToDouble(figure);
    }
}
