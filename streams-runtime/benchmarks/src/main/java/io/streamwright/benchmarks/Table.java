package io.streamwright.benchmarks;

import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.examples.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** A Markdown table with one row for each engine. Columns and tables without any figure are left out. */
final class Table<R> {
    private final String title;
    private final Results<R> results;
    private final List<Column> columns = new ArrayList<>();

    Table(String title, Results<R> results) {
        this.title = title;
        this.results = results;
    }

    Table<R> median(String heading, String format, ToDoubleFunction<R> figure) {
        return column(heading, format, engine -> results.median(engine, figure));
    }

    Table<R> spread(ToDoubleFunction<R> figure) {
        return column("spread", "%.0f %%", engine -> results.spread(engine, figure));
    }

    Table<R> ratio(String heading, Predicate<Engine> peers, ToDoubleFunction<R> figure) {
        return column(heading, "%.2fx", engine -> results.ratio(engine, peers, figure));
    }

    /** Adds the ratio of two stream threads to one, on the embedded log. */
    Table<R> ratioToOneThread(String heading, ToDoubleFunction<R> figure) {
        return column(
                heading,
                "%.2fx",
                engine -> engine == Engine.STREAMWRIGHT_2_THREADS
                        ? results.ratio(engine, Engine.STREAMWRIGHT_EMBEDDED::equals, figure)
                        : Double.NaN);
    }

    Table<R> column(String heading, String format, ToDoubleFunction<Engine> value) {
        if (results.runs().keySet().stream().mapToDouble(value).anyMatch(Double::isFinite)) {
            columns.add(new Column(heading, format, value));
        }
        return this;
    }

    void print(Console console) {
        if (columns.isEmpty()) {
            return;
        }
        console.printLine("%n### %s%n", title);
        console.printLine("| %-22s |%s", "engine", cells(Column::heading));
        console.printLine("| %s |%s", "-".repeat(22), cells(column -> "-".repeat(column.heading.length() - 1) + ":"));
        for (Engine engine : results.runs().keySet()) {
            console.printLine("| %-22s |%s", engine, cells(column -> column.text(engine)));
        }
    }

    private String cells(Function<Column, String> text) {
        return columns.stream()
                .map(column -> String.format(" %" + column.heading.length() + "s |", text.apply(column)))
                .collect(Collectors.joining());
    }

    private record Column(String heading, String format, ToDoubleFunction<Engine> value) {
        String text(Engine engine) {
            double figure = value.applyAsDouble(engine);
            return Double.isFinite(figure) ? String.format(Locale.ROOT, format, figure) : "-";
        }
    }
}
