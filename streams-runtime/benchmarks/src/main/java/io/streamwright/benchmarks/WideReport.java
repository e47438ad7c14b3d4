package io.streamwright.benchmarks;

import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.examples.Console;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The figures of the wide benchmark as Markdown. A ratio is the peer's time divided by Streamwright's, so more is better. */
record WideReport(List<Line> lines) {
    private static final String LINE = "| %-17s | %-18s | %9s | %15s | %6s | %15s | %6s | %13s |";

    void print(Console console) {
        console.printLine(
                "%n### wide: Streamwright / Kafka Streams, or / a plain baseline (*); above 1, Streamwright is faster%n");
        console.printLine(LINE, "family", "row", "records", "elapsed s", "ratio", "CPU s", "ratio", "broker CPU s");
        console.printLine(LINE, "---", "---", "--:", "--:", "--:", "--:", "--:", "--:");
        for (Line line : lines) {
            console.printLine(
                    LINE,
                    line.family,
                    line.row + (line.hasBaseline ? " *" : ""),
                    String.format(Locale.ROOT, "%,d", line.records),
                    line.pair(Cost::seconds),
                    line.passed ? text(line.ratio(Cost::seconds)) : "FAILED",
                    line.pair(Cost::cpuSeconds),
                    line.passed ? text(line.ratio(Cost::cpuSeconds)) : "FAILED",
                    line.pair(Cost::brokerCpuSeconds));
        }
        for (Family family : lines.stream()
                .filter(line -> !line.hasBaseline)
                .map(Line::family)
                .distinct()
                .toList()) {
            new WideReport(lines.stream().filter(line -> line.family == family).toList())
                    .printMean(family.toString(), true, console);
        }
        printMean("all families", false, console);
        printMean("all families", true, console);
        long failed = lines.stream().filter(line -> !line.passed).count();
        if (failed > 0) {
            console.printLine("%n%d of %d lines have FAILED, and are missing from the means.", failed, lines.size());
        }
    }

    private void printMean(String name, boolean ofLarger, Console console) {
        console.printLine(
                LINE,
                name,
                "geometric mean",
                ofLarger ? "larger" : "smaller",
                "",
                text(mean(ofLarger, Cost::seconds)),
                "",
                text(mean(ofLarger, Cost::cpuSeconds)),
                "");
    }

    /** Returns the geometric mean of the ratios to Kafka Streams at one size, in which each family counts once; NaN if there is no ratio. */
    double mean(boolean ofLarger, ToDoubleFunction<Cost> figure) {
        return Math.exp(lines.stream()
                .filter(line -> line.isLarger == ofLarger && line.passed && !line.hasBaseline)
                .filter(line -> Double.isFinite(Math.log(line.ratio(figure))))
                .collect(Collectors.groupingBy(
                        Line::family, Collectors.averagingDouble(line -> Math.log(line.ratio(figure)))))
                .values()
                .stream()
                .mapToDouble(Double::doubleValue)
                .average()
                .orElse(Double.NaN));
    }

    private static String text(double figure) {
        return Double.isFinite(figure) ? String.format(Locale.ROOT, figure < 0.095 ? "%.3f" : "%.2f", figure) : "-";
    }

    /**
     * One row at one size.
     *
     * @param hasBaseline whether the peer is a plain baseline instead of Kafka Streams
     */
    record Line(
            Family family,
            String row,
            int records,
            boolean isLarger,
            boolean hasBaseline,
            boolean passed,
            Cost ours,
            Cost peer) {
        private double ratio(ToDoubleFunction<Cost> figure) {
            return figure.applyAsDouble(peer) / figure.applyAsDouble(ours);
        }

        private String pair(ToDoubleFunction<Cost> figure) {
            return text(figure.applyAsDouble(ours)) + " / " + text(figure.applyAsDouble(peer));
        }
    }
}
