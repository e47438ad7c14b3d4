package io.streamwright.examples;

import io.streamwright.cli.input.CsvHeader;
import io.streamwright.cli.input.CsvInput;
import io.streamwright.cli.input.TextInput;
import io.streamwright.cli.launch.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The CSV file that a job reads. */
public final class CsvFileOption {
    /** The file is held in memory. */
    private static final long MAX_BYTES = 64 << 20;

    private final Path sample;

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "A CSV file (default: the sample in examples/data).")
    Optional<Path> argument = Optional.empty();

    @Option(names = "--input", paramLabel = "FILE", description = "The same as FILE.")
    Optional<Path> option = Optional.empty();

    public CsvFileOption(Console console, String sampleName) {
        this.sample = console.home().resolve("examples/data").resolve(sampleName);
    }

    /** Reads the rows by column name, and converts each to the line that goes to the topic. */
    public LineFile readRows(List<String> requiredColumns, Function<CsvHeader.Row, String> toLine) throws IOException {
        List<String> lines = new ArrayList<>();
        CsvInput.read(open(), requiredColumns, Optional.empty(), row -> lines.add(toLine.apply(row)));
        return new LineFile(path().toRealPath(), lines);
    }

    /** Reads the lines without parsing them. */
    public LineFile readLines() throws IOException {
        List<String> lines = new ArrayList<>();
        TextInput text = open();
        for (String line = text.readLine(); line != null; line = text.readLine()) {
            lines.add(line);
        }
        return new LineFile(path().toRealPath(), lines);
    }

    private TextInput open() throws IOException {
        Path path = path();
        if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
            throw new UsageException(path + " is not a readable file");
        }
        if (Files.size(path) > MAX_BYTES) {
            throw new UsageException("file " + path + " has more than " + MAX_BYTES + " bytes");
        }
        return TextInput.detect(path.toString(), Files.readAllBytes(path));
    }

    private Path path() {
        if (argument.isPresent() && option.isPresent()) {
            throw new UsageException("specify one file, either as FILE or with --input");
        }
        return argument.or(() -> option).orElse(sample);
    }
}
