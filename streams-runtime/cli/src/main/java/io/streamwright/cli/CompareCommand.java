package io.streamwright.cli;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.log.LogRecord;
import io.streamwright.shadow.ComparedOutput;
import io.streamwright.shadow.ComparedOutput.Example;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.shadow.ShadowComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints how the outputs of a shadow compare with those of its original. */
@Command(
        name = "compare",
        header = "Compares the outputs of a shadow with those of its original.",
        description =
                "Name the shadow. Both may run. The exit code is 0 if all agree, 3 for a difference, and otherwise 4 if keys changed too often to decide.")
final class CompareCommand implements Callable<Integer> {
    private static final int DIFFERENT = 3;
    private static final int UNDECIDED = 4;

    private final StandardStreams streams;

    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    @Option(names = "--topic", paramLabel = "OUTPUT", split = ",", description = "Compare only these outputs.")
    Set<String> topics = new HashSet<>();

    @Option(
            names = "--events",
            paramLabel = "OUTPUT",
            split = ",",
            description = "Compare every record of these outputs, and not each key's last value.")
    Set<String> events = new HashSet<>();

    @Option(
            names = "--ignore",
            paramLabel = "FIELD",
            split = ",",
            description = "Leave out fields of the values: a name at any depth, or a pointer such as /order/time.")
    Set<String> ignored = new HashSet<>();

    @Option(
            names = "--settle-seconds",
            paramLabel = "N",
            description = "How long to wait for results that follow their input, such as closed windows (default: 5).")
    @Between(min = 0, max = 86_400)
    Optional<Long> settleSeconds = Optional.empty();

    @Mixin
    SerdeOptions serdes = new SerdeOptions();

    CompareCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() {
        List<ComparedOutput> outputs = new ArrayList<>();
        ApplicationOptions.explaining(() -> outputs.addAll(comparison().run(streams.err()::println)));
        Table table = new Table("OUTPUT", "AGREE", "DIFFER", "MISSING-IN-SHADOW", "MISSING-IN-ORIGINAL", "UNDECIDED");
        outputs.forEach(output -> table.add(Stream.concat(
                        Stream.of(output.topic()), Stream.of(Finding.values()).map(output::count))
                .toArray()));
        table.print(streams.out());
        outputs.forEach(output -> output.examples().forEach(example -> print(output.topic(), example)));
        if (outputs.stream().anyMatch(ComparedOutput::hasDifferences)) {
            return DIFFERENT;
        }
        return outputs.stream().anyMatch(output -> output.count(Finding.UNDECIDED) > 0) ? UNDECIDED : 0;
    }

    private ShadowComparison comparison() {
        Stream.of(true, false).forEach(serdes::of); // a mistyped class fails before the wait
        ShadowComparison exact = ShadowComparison.of(application.settings(Optional.empty()))
                .only(topics)
                .withEvents(events);
        ShadowComparison timed = settleSeconds
                .map(Duration::ofSeconds)
                .map(exact::withSettleTime)
                .orElse(exact);
        return ignored.isEmpty()
                ? timed
                : timed.comparingValuesBy(new IgnoredFields(ignored, serdes.of(false))::remainderOf);
    }

    private void print(String topic, Example example) {
        Function<Optional<LogRecord>, String> value =
                side -> side.map(record -> text(topic, record, false)).orElse("(none)");
        example.original()
                .or(example::shadow)
                .ifPresent(record -> streams.out()
                        .printf(
                                "%n%s, key %s: %s%n  original: %s%n  shadow:   %s%n",
                                topic,
                                text(topic, record, true),
                                example.finding()
                                        .name()
                                        .toLowerCase(Locale.ROOT)
                                        .replace('_', ' '),
                                value.apply(example.original()),
                                value.apply(example.shadow())));
    }

    private String text(String topic, LogRecord record, boolean isKey) {
        byte[] bytes = isKey ? record.key() : record.value();
        try {
            return String.valueOf(serdes.read(topic, record.headers(), bytes, isKey, DataType.AUTO));
        } catch (IllegalArgumentException unreadable) {
            return DataType.withoutDoubt(bytes) + " (" + unreadable.getMessage() + ")";
        }
    }
}
