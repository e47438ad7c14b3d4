package io.streamwright.benchmarks;

import static com.google.common.base.Verify.verify;

import com.google.common.base.VerifyException;
import com.google.common.math.Quantiles;
import io.streamwright.benchmarks.data.ResultDigest;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Runs the rows of the wide benchmark, each at two sizes, with the engines taking turns. docs/internals/benchmarks.md states the method. */
final class WideRun {
    /** Otherwise the collection after each cell would shrink the heap, and the next cell would pay for its growth. */
    static final String FIXED_HEAP = "-Xms1g";

    private static final double SMALLER_SIZE = 0.2;
    private static final List<String> WARM_UP = List.of("persistent-store", "inner-join", "regroup-windows");

    private WideRun() {}

    /** Returns the rows with one of these names or families, or all rows if there is no name. */
    static List<Row> select(List<String> names) {
        List<Row> all = Row.allOf(Engine.STREAMWRIGHT_KAFKA);
        for (String name : names) {
            if (all.stream().noneMatch(row -> isCalled(row, name))) {
                throw new UsageException("unknown row or family '" + name + "'; choose from "
                        + all.stream()
                                .collect(Collectors.groupingBy(
                                        Row::family,
                                        TreeMap::new,
                                        Collectors.mapping(Row::name, Collectors.toList()))));
            }
        }
        return all.stream()
                .filter(row -> names.isEmpty() || names.stream().anyMatch(name -> isCalled(row, name)))
                .toList();
    }

    private static boolean isCalled(Row row, String name) {
        return row.name().equals(name) || row.family().toString().equals(name);
    }

    /** Prints the tables, and returns whether all rows have passed their checks. */
    static boolean compare(
            Testbed testbed, List<Row> rows, List<Engine> engines, int scalePercent, int runs, Console console)
            throws IOException, InterruptedException {
        double scale = scalePercent / 100.0;
        List<WideReport.Line> lines = new ArrayList<>();
        try (var cells = new WideCells(testbed)) {
            for (Row row : select(WARM_UP)) {
                console.err().print("warm-up: ");
                measure(cells, row, scale, false, engines, 1, console);
            }
            for (Row row : rows) {
                if (!row.backlog()
                        .scaled(scale * SMALLER_SIZE)
                        .equals(row.backlog().scaled(scale))) {
                    lines.add(measure(cells, row, scale * SMALLER_SIZE, false, engines, runs, console));
                }
                lines.add(measure(cells, row, scale, true, engines, runs, console));
            }
        }
        new WideReport(lines).print(console);
        return lines.stream().allMatch(WideReport.Line::passed);
    }

    private static WideReport.Line measure(
            WideCells cells, Row row, double scale, boolean isLarger, List<Engine> engines, int runs, Console console)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Backlog backlog = row.backlog().scaled(scale);
        ResultDigest.Summary expected = row.model().expected(backlog);
        boolean hasBaseline = row.baseline().isPresent();
        List<Cost> ours = new ArrayList<>();
        List<Cost> peers = new ArrayList<>();
        boolean passed = true;
        try {
            verify(expected.count() > 0, "the model has no results");
            for (int run = 0; run < runs; run++) {
                if (engines.contains(Engine.STREAMWRIGHT_KAFKA)) {
                    ours.add(cells.run(Engine.STREAMWRIGHT_KAFKA, row, false, backlog, expected));
                }
                if (engines.contains(Engine.KS_DEFAULT)) {
                    peers.add(cells.run(
                            hasBaseline ? Engine.STREAMWRIGHT_KAFKA : Engine.KS_DEFAULT,
                            row,
                            hasBaseline,
                            backlog,
                            expected));
                }
            }
        } catch (VerifyException failure) {
            passed = false;
            console.err().println("FAILED: " + failure.getMessage());
        }
        var line = new WideReport.Line(
                row.family(),
                row.name(),
                backlog.records(),
                isLarger,
                hasBaseline,
                passed,
                median(ours),
                median(peers));
        console.err()
                .println(String.format(
                        Locale.ROOT,
                        "%s, %,d records: %.2f / %.2f s, of %.1f s in all",
                        row.name(),
                        backlog.records(),
                        line.ours().seconds(),
                        line.peer().seconds(),
                        (System.nanoTime() - startNanos) / 1e9));
        return line;
    }

    private static Cost median(List<Cost> costs) {
        return costs.isEmpty()
                ? Cost.UNKNOWN
                : new Cost(
                        median(costs, Cost::seconds),
                        median(costs, Cost::cpuSeconds),
                        median(costs, Cost::brokerCpuSeconds));
    }

    private static double median(List<Cost> costs, ToDoubleFunction<Cost> figure) {
        return Quantiles.median().compute(costs.stream().mapToDouble(figure).toArray());
    }
}
