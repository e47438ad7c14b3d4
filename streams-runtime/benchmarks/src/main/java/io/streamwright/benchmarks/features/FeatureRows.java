package io.streamwright.benchmarks.features;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.wide.Backlog.Shape.PLAIN;

import io.streamwright.benchmarks.data.Service;
import io.streamwright.benchmarks.dsl.rows.Sources;
import io.streamwright.benchmarks.wide.Family;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.kstream.Async;
import java.util.List;
import java.util.Optional;

/** Lists the rows for the features that only Streamwright has. */
public final class FeatureRows {
    private static final Service SERVICE = new Service(1, 1_000);

    private FeatureRows() {}

    public static List<Row> all() {
        return List.of(
                row(
                        Family.CALLS,
                        "async-calls",
                        200_000,
                        Sources.emitting(in -> in.stream()
                                .mapValuesAsync(
                                        (_, value) -> SERVICE.call(value),
                                        Async.with(LONG, LONG)
                                                .withName("call")
                                                .withConcurrency(SERVICE.concurrency()))),
                        Sources.emitting(in -> in.stream().mapValues(value -> value)),
                        Model.COPY),
                row(
                        Family.TIMERS,
                        "event-time-timers",
                        100_000,
                        Sources.emitting(Delays::byTimers),
                        Sources.emitting(Delays::byPunctuation),
                        Delays.MODEL),
                row(
                        Family.SINKS,
                        "sqlite-sink",
                        200_000,
                        (Row.Timed) Inserts::bySink,
                        (Row.Timed) Inserts::byLoop,
                        Model.COPY),
                row(
                        Family.COMMANDS,
                        "produce",
                        500_000,
                        Commands.producing(Commands::produce),
                        Commands.producing(Commands::producePlainly),
                        Model.COPY),
                row(
                        Family.COMMANDS,
                        "consume",
                        500_000,
                        Commands.consuming(Commands::consume),
                        Commands.consuming(Commands::consumePlainly),
                        Model.COPY));
    }

    private static Row row(
            Family family, String name, int records, Row.Program program, Row.Program baseline, Model model) {
        return new Row(family, name, PLAIN.of(records), program, Optional.of(baseline), model);
    }
}
