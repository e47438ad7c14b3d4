package io.streamwright.benchmarks.dsl.rows;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.wide.Backlog.Shape.PLAIN;

import com.google.common.collect.Lists;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import io.streamwright.testing.TopologyTestDriver;
import java.util.List;
import java.util.function.Function;

/** The rows of the test driver. They read each result right after its input, as a test does, and need no broker. */
final class DriverRows {
    private static final int RECORDS_PER_TEST = 100;

    private DriverRows() {}

    static List<Row> all() {
        Function<Sources, KStream<Long, Long>> sums =
                in -> InstanceRows.sums(in.stream()).toStream();
        return List.of(
                row("driver-copy", 5_000, Integer.MAX_VALUE, Sources::stream, Model.COPY),
                row("driver-sum", 3_000, Integer.MAX_VALUE, sums, Model.RUNNING_SUMS),
                row(
                        "driver-short-tests",
                        3_000,
                        RECORDS_PER_TEST,
                        sums,
                        Model.ofHistory((_, history) -> Event.sum(history.stream()
                                .filter(event -> event.value() / RECORDS_PER_TEST
                                        == history.getLast().value() / RECORDS_PER_TEST)
                                .toList()))));
    }

    private static Row row(
            String name,
            int records,
            int recordsPerDriver,
            Function<Sources, KStream<Long, Long>> topology,
            Model model) {
        Row.Timed program = (cell, stopwatch, results) -> {
            List<Event> events = cell.backlog().events();
            stopwatch.start();
            for (List<Event> test : Lists.partition(events, Math.min(recordsPerDriver, events.size()))) {
                var in = new Sources(cell, stopwatch);
                topology.apply(in).to(cell.outputTopic(), Produced.with(LONG, LONG));
                try (var driver = new TopologyTestDriver(in.build(), cell.settings())) {
                    var input = driver.createInputTopic(
                            cell.inputTopics().getFirst(), LONG.serializer(), LONG.serializer());
                    var output = driver.createOutputTopic(cell.outputTopic(), LONG.deserializer(), LONG.deserializer());
                    for (Event event : test) {
                        input.pipeInput(event.key(), event.value(), event.timeMs());
                        output.readKeyValuesToList().forEach(result -> results.put(result.key, result.value));
                    }
                }
            }
            return stopwatch.elapsed();
        };
        return new Row(Family.TEST_DRIVER, name, PLAIN.of(records), program, model);
    }
}
