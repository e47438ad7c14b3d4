package io.streamwright.benchmarks.wide;

import com.google.common.collect.MoreCollectors;
import io.streamwright.benchmarks.dsl.rows.SharedRows;
import io.streamwright.benchmarks.features.FeatureRows;
import io.streamwright.benchmarks.trial.Engine;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One program of the wide benchmark, with its input and its correct results.
 *
 * @param backlog the input at the larger size
 * @param baseline plain code with the same results, if Kafka Streams cannot run the program
 */
public record Row(
        Family family, String name, Backlog backlog, Program program, Optional<Program> baseline, Model model) {
    public Row(Family family, String name, Backlog backlog, Program program, Model model) {
        this(family, name, backlog, program, Optional.empty(), model);
    }

    /** Returns the rows in the version for one library, and loads no class of the other. */
    public static List<Row> allOf(Engine engine) {
        return engine.isKafkaStreams()
                ? io.streamwright.benchmarks.kafkastreams.rows.SharedRows.all()
                : Stream.concat(SharedRows.all().stream(), FeatureRows.all().stream())
                        .toList();
    }

    public static Row named(String name, Engine engine) {
        return allOf(engine).stream().filter(row -> row.name.equals(name)).collect(MoreCollectors.onlyElement());
    }

    /** The code that runs in the measured JVM. */
    public sealed interface Program {}

    /** An application that writes to the output topic. The driver watches that topic, to time and to check the results. */
    public non-sealed interface Watched extends Program {
        AutoCloseable start(Cell cell, Stopwatch stopwatch);
    }

    /** A program that times itself, and collects its own results. */
    public non-sealed interface Timed extends Program {
        Cost run(Cell cell, Stopwatch stopwatch, Tally results) throws Exception;
    }
}
