package io.streamwright.cli;

import io.streamwright.cli.input.RecordParser;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a file or standard input to a topic. */
@Command(
        name = "produce",
        header = "Writes lines, JSON or CSV to a topic.",
        description = {
            "A file is checked before any of it is written. Standard input is committed whenever it pauses.",
            "Each commit is acknowledged on standard error."
        })
final class ProduceCommand implements Callable<Integer> {
    private final StandardStreams streams;
    private final Set<String> warnings = new HashSet<>();

    @Mixin
    TopicArgument topic = new TopicArgument();

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "The input (default, or -: standard input).")
    Optional<Path> fileArgument = Optional.empty();

    @Option(names = "--input", paramLabel = "FILE", description = "The same as FILE.")
    Optional<Path> fileOption = Optional.empty();

    @Mixin
    LogOptions options = new LogOptions();

    @Mixin
    RecordParser parser = new RecordParser();

    @Option(names = "--key-type", paramLabel = "TYPE", description = DataType.CHOICES)
    DataType keyType = DataType.AUTO;

    @Option(names = "--value-type", paramLabel = "TYPE", description = DataType.CHOICES)
    DataType valueType = DataType.AUTO;

    @Option(
            names = {"-q", "--quiet"},
            description = "Do not acknowledge commits.")
    boolean quiet;

    ProduceCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws IOException {
        if (topic.option.isPresent() && fileArgument.isEmpty()) {
            // With --topic, the first argument is the file.
            fileArgument = topic.argument.map(Path::of);
            topic.argument = Optional.empty();
        }
        if (fileArgument.isPresent() && fileOption.isPresent()) {
            throw new UsageException("specify one file, either as FILE or with --input");
        }
        Optional<Path> file = fileArgument
                .or(() -> fileOption)
                .filter(path -> !path.toString().equals("-"));
        try (EngineLog log = options.open()) {
            topic.existingIn(log.topics());
            if (file.isEmpty()) {
                produce(log, "standard input", streams.in());
            } else {
                validate(file.get());
                try (InputStream in = open(file.get())) {
                    produce(log, file.get().toString(), in);
                }
            }
        }
        return ExitCode.OK;
    }

    /** Parses a file without writing, so that it can be corrected and produced again without duplicates. */
    private void validate(Path file) throws IOException {
        if (Files.isRegularFile(file)) {
            try (InputStream in = open(file)) {
                parser.parse(file.toString(), in, this::warn, record -> {
                    keyType.parse(record.key());
                    valueType.parse(record.value());
                });
            }
        }
    }

    private static InputStream open(Path file) {
        try {
            return new FileInputStream(file.toFile()); // unlike a channel's stream, it supports available() on a pipe
        } catch (FileNotFoundException unreadable) {
            throw new UsageException("cannot read " + unreadable.getMessage());
        }
    }

    private void produce(EngineLog log, String name, InputStream in) throws IOException {
        try (TopicWriter<byte[], byte[]> writer = TopicWriter.open(
                        log,
                        topic.name(),
                        new ByteArraySerializer(),
                        new ByteArraySerializer(),
                        "streamwright-produce-" + UUID.randomUUID());
                CommitBatcher batcher = new CommitBatcher(writer, this::acknowledge)) {
            parser.parse(
                    name,
                    batcher.committingWhenIdle(in),
                    this::warn,
                    record -> batcher.add(
                            keyType.parse(record.key()),
                            valueType.parse(record.value()),
                            record.timestampMs().orElseGet(System::currentTimeMillis)));
        }
    }

    /** Prints a warning once, although a file is parsed twice. */
    private void warn(String message) {
        if (warnings.add(message)) {
            streams.err().println("warning: " + message);
        }
    }

    private void acknowledge(long total) {
        if (!quiet) {
            streams.err().println("records committed: " + total);
        }
    }
}
