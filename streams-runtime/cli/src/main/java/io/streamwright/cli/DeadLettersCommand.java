package io.streamwright.cli;

import com.google.common.base.CharMatcher;
import io.streamwright.StreamsConfig;
import io.streamwright.cli.input.Times;
import io.streamwright.cli.launch.Explanation;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.replay.DeadLetter;
import io.streamwright.replay.DeadLetterQueue;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command line of {@link DeadLetterQueue}. */
@Command(name = "dead-letters", header = "Lists an application's dead letters, and replays them.")
final class DeadLettersCommand {
    private final StandardStreams streams;

    DeadLettersCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Command(
            header =
                    "Prints status, timestamp, source, operator, key, error and a note of each, with tabs between them.")
    void list(@Mixin Selection selection, @Mixin SerdeOptions serdes) {
        ApplicationOptions.explaining(() -> {
            Predicate<DeadLetter> filter = selection.filter();
            queueOf(selection).forEach(deadLetter -> {
                if (filter.test(deadLetter)) {
                    streams.out().println(toLine(deadLetter, serdes));
                }
            });
        });
    }

    private static String toLine(DeadLetter deadLetter, SerdeOptions serdes) {
        Stream<String> cells = Stream.of(
                deadLetter.status().name(),
                Instant.ofEpochMilli(deadLetter.record().timestamp()).toString(),
                deadLetter
                        .source()
                        .map(source -> source + "@" + deadLetter.sourceOffset())
                        .orElse(""),
                deadLetter.operator(),
                deadLetter.keyText().isEmpty()
                                || (serdes.keyClass.isPresent()
                                        && deadLetter.record().key() != null)
                        ? show(deadLetter, serdes, true)
                        : deadLetter.keyText(),
                deadLetter.error(),
                deadLetter.status() == DeadLetter.Status.WAITING && deadLetter.mayHaveEffects()
                        ? "the record may have left effects"
                        : deadLetter.status().reason());
        return Stream.concat(cells, serdes.valueClass.stream().map(_ -> show(deadLetter, serdes, false)))
                .map(cell -> cell.isEmpty() ? "-" : CharMatcher.javaIsoControl().collapseFrom(cell, ' '))
                .collect(Collectors.joining("\t"));
    }

    private static String show(DeadLetter deadLetter, SerdeOptions serdes, boolean isKey) {
        byte[] bytes = isKey ? deadLetter.record().key() : deadLetter.record().value();
        if (bytes == null || serdes.of(isKey).isEmpty()) {
            return bytes == null ? "" : DataType.withoutDoubt(bytes);
        }
        String topic = deadLetter.source().map(TopicPartition::topic).orElse("");
        try {
            return String.valueOf(serdes.read(topic, deadLetter.record().headers(), bytes, isKey, DataType.AUTO));
        } catch (IllegalArgumentException unreadable) {
            return "bytes " + Bytes.wrap(bytes) + " (" + Explanation.brief(unreadable) + ")";
        }
    }

    @Command(
            header = "Returns the records of dead letters to the tasks that skipped them, each at most once.",
            description = {
                "The application may run, and no input topic is written. Effects that a record had left are repeated.",
                "A table keeps its newer rows. A window that has closed drops the record as late."
            })
    void replay(
            @Mixin Selection selection,
            @Option(names = "--accept", paramLabel = "NAME", description = ApplicationOptions.ACCEPT) @Nullable
                    List<String> accepted,
            @Option(names = "--dry-run", description = "Count the records without writing them.") boolean isDryRun) {
        ApplicationOptions.explaining(() -> {
            DeadLetterQueue queue = queueOf(selection);
            for (String name : Objects.requireNonNullElse(accepted, List.<String>of())) {
                queue = queue.accepting(name);
            }
            streams.out()
                    .println(
                            isDryRun
                                    ? "records to replay (dry run): " + queue.countReplayable(selection.filter())
                                    : "records replayed: " + queue.replay(selection.filter()));
        });
    }

    private DeadLetterQueue queueOf(Selection selection) {
        return selection
                .queue()
                .withProgress(streams.err()::println)
                .withWarnings(warning -> streams.err().println("warning: " + warning));
    }

    /** The options that select dead letters. */
    static final class Selection {
        @Mixin
        ApplicationOptions application = new ApplicationOptions();

        @Option(
                names = "--topic",
                paramLabel = "TOPIC",
                description = "The dead letter topic (default: that of --config-file).")
        Optional<String> topic = Optional.empty();

        @Option(
                names = "--error",
                paramLabel = "TEXT",
                description = "Only those with this text in the exception's class or message.")
        String error = "";

        @Option(names = "--operator", paramLabel = "NAME", description = "Only those of this node.")
        Optional<String> operator = Optional.empty();

        @Option(names = "--source-topic", paramLabel = "TOPIC", description = "Only records from this topic.")
        Optional<String> sourceTopic = Optional.empty();

        @Option(
                names = "--since",
                paramLabel = "TIME",
                description =
                        "Only records that failed at this time or later, such as 2026-05-31T18:30:00 (default zone: UTC).")
        Optional<String> since = Optional.empty();

        @Option(names = "--before", paramLabel = "TIME", description = "Only records that failed earlier.")
        Optional<String> before = Optional.empty();

        DeadLetterQueue queue() {
            Properties settings = application.settings(Optional.empty());
            topic.ifPresent(name -> settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, name));
            if (!settings.containsKey(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG)) {
                throw new UsageException("specify the dead letter topic with --topic");
            }
            return DeadLetterQueue.of(settings);
        }

        Predicate<DeadLetter> filter() {
            long startMs = since.map(time -> Times.parse(time).toEpochMilli()).orElse(Long.MIN_VALUE);
            long endMs = before.map(time -> Times.parse(time).toEpochMilli()).orElse(Long.MAX_VALUE);
            return deadLetter -> deadLetter.error().contains(error)
                    && operator.map(deadLetter.operator()::equals).orElse(true)
                    && (sourceTopic.isEmpty()
                            || sourceTopic.equals(deadLetter.source().map(TopicPartition::topic)))
                    && deadLetter.failureTime().toEpochMilli() >= startMs
                    && deadLetter.failureTime().toEpochMilli() < endMs;
        }
    }
}
