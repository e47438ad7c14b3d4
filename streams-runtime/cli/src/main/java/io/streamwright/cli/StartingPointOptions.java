package io.streamwright.cli;

import io.streamwright.cli.input.Times;
import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.reset.StartingPoint;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code reset} and {@code savepoint restore} that choose the new offsets. */
final class StartingPointOptions {
    @Option(names = "--to-earliest", description = "Read from the beginning.")
    boolean earliest;

    @Option(names = "--to-latest", description = "Read from the end.")
    boolean latest;

    @Option(names = "--to-offset", paramLabel = "N", description = "Read from this offset.")
    @Between(min = 0, max = Long.MAX_VALUE)
    Optional<Long> offset = Optional.empty();

    @Option(
            names = "--to-datetime",
            paramLabel = "TIME",
            description = "Read from this time, such as 2026-05-31T18:30:00.000 (default zone: UTC).")
    Optional<String> time = Optional.empty();

    @Option(
            names = "--by-duration",
            paramLabel = "DURATION",
            description = "Read from this long ago, such as P7D or PT90M.")
    Optional<String> age = Optional.empty();

    @Option(names = "--shift-by", paramLabel = "N", description = "Move the offsets by N, which may be negative.")
    Optional<Integer> shift = Optional.empty();

    Optional<StartingPoint> point() {
        Map<String, StartingPoint> given = new LinkedHashMap<>();
        if (earliest) {
            given.put("--to-earliest", StartingPoint.earliest());
        }
        if (latest) {
            given.put("--to-latest", StartingPoint.latest());
        }
        offset.ifPresent(value -> given.put("--to-offset", StartingPoint.offset(value)));
        time.ifPresent(value -> given.put("--to-datetime", StartingPoint.time(Times.parse(value))));
        age.ifPresent(value -> given.put("--by-duration", StartingPoint.ago(duration(value))));
        shift.ifPresent(value -> given.put("--shift-by", StartingPoint.shiftedBy(value)));
        if (given.size() > 1) {
            throw new UsageException("specify only one of " + String.join(" and ", given.keySet()));
        }
        return given.values().stream().findFirst();
    }

    private static Duration duration(String text) {
        try {
            return Duration.parse(text);
        } catch (DateTimeParseException invalid) {
            throw new UsageException("'" + text + "' is not a duration such as P7D or PT90M");
        }
    }
}
