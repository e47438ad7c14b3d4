package io.streamwright.cli;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.EngineLog;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the committed records of a topic. */
@Command(
        name = "consume",
        header = "Prints the committed records of a topic.",
        description = "Reads from the beginning, and commits no offsets.")
final class ConsumeCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final long RECHECK_MS = 200;
    private static final int FLUSH_RECORDS = 1_000;

    private final StandardStreams streams;

    @Mixin
    TopicArgument topic = new TopicArgument();

    @Mixin
    LogOptions options = new LogOptions();

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for new records, and for the topic, until Ctrl-C.")
    boolean follow;

    @Option(names = "--from-end", description = "With --follow: print new records only.")
    boolean fromEnd;

    @Option(names = "--from-beginning", description = "Start at the first retained record (default).")
    boolean fromBeginning;

    @Option(
            names = {"-n", "--max-messages"},
            paramLabel = "N",
            description = "Stop after N records.")
    @Between(max = Long.MAX_VALUE)
    long maxRecords = Long.MAX_VALUE;

    @Mixin
    RecordFormatter formatter = new RecordFormatter();

    private long printed;
    private boolean hasWarned;

    ConsumeCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (fromEnd && (fromBeginning || !follow)) {
            throw new UsageException("--from-end needs --follow, and excludes --from-beginning");
        }
        String name = topic.name();
        awaitIfFollowing("the log at " + options.address(), () -> !options.isMissing());
        try (EngineLog log = options.open()) {
            awaitIfFollowing("topic " + name, () -> log.topics().describe(name).isPresent());
            topic.existingIn(log.topics());
            try (TopicReader<byte[], byte[]> reader =
                    TopicReader.open(log, name, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                if (fromEnd) {
                    reader.seekToEnd();
                }
                consume(reader);
            }
        }
        // Like any filter, end silently if the output was closed, but not with success.
        return streams.out().checkError() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private void awaitIfFollowing(String what, BooleanSupplier exists) throws InterruptedException {
        if (follow && !exists.getAsBoolean()) {
            streams.err().println("waiting for " + what + " to be created");
            while (!exists.getAsBoolean()) {
                Thread.sleep(RECHECK_MS);
            }
        }
    }

    private void consume(TopicReader<byte[], byte[]> reader) {
        Map<TopicPartition, Long> lastOutOfRange = Map.of();
        boolean more = true;
        while (more) {
            try {
                // readAll also discovers new partitions.
                more = print(reader.readAll()) && follow && print(reader.poll(POLL));
            } catch (OffsetOutOfRangeException deleted) {
                if (deleted.offsetOutOfRangePartitions().equals(lastOutOfRange)) {
                    throw deleted; // past the end, so the log was replaced
                }
                lastOutOfRange = deleted.offsetOutOfRangePartitions();
                streams.err().println("records were deleted before they could be read, from " + lastOutOfRange);
            }
        }
    }

    /** Returns whether more records are wanted. */
    private boolean print(Iterable<ConsumerRecord<byte[], byte[]>> records) {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (!hasWarned && formatter.guessesInDoubt(record)) {
                hasWarned = true;
                streams.err()
                        .println(
                                "warning: eight bytes are shown as a long, but may be Avro or Protobuf; specify their type or serde");
            }
            streams.out().println(formatter.toLine(record));
            printed++;
            if (printed == maxRecords
                    || (printed % FLUSH_RECORDS == 0 && streams.out().checkError())) {
                return false;
            }
        }
        return !streams.out().checkError();
    }
}
