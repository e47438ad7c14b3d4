package io.streamwright.examples.wordcount;

import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.Console;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The files whose words are counted. */
final class InputFiles {
    static final Path STANDARD_INPUT = Path.of("-");

    @Parameters(
            paramLabel = "FILE",
            description =
                    "Text files, or - for standard input (default: piped input, otherwise the project's documents).")
    List<Path> arguments = new ArrayList<>();

    @Option(names = "--input", paramLabel = "FILE", arity = "1..*", description = "The same as FILE.")
    List<Path> options = new ArrayList<>();

    /**
     * Returns the given inputs, each once. Regular files have their real paths.
     *
     * @throws UsageException if one is missing, a directory, or unreadable
     */
    List<Path> given() {
        return Stream.concat(arguments.stream(), options.stream())
                .map(InputFiles::readable)
                .distinct()
                .toList();
    }

    /** Like {@link #given}, with a default. A pipe counts only if it has data, since a caller may just leave it open. */
    List<Path> givenOrDefault(Console console) throws IOException {
        List<Path> given = given();
        if (!given.isEmpty()) {
            return given;
        }
        return console.redirected() && console.streams().in().available() > 0
                ? List.of(STANDARD_INPUT)
                : documents(console.home());
    }

    private static Path readable(Path path) {
        if (path.equals(STANDARD_INPUT) || path.equals(Path.of("/dev/stdin"))) {
            return STANDARD_INPUT;
        }
        if (!Files.exists(path)) {
            throw new UsageException("input file " + path + " does not exist");
        }
        if (Files.isDirectory(path)) {
            throw new UsageException(
                    "input file " + path + " is a directory; specify files, for example " + path + "/*.txt");
        }

        if (!Files.isReadable(path)) {
            throw new UsageException("input file " + path + " cannot be read: permission denied");
        }
        return Files.isRegularFile(path) ? realPath(path) : path;
    }

    private static List<Path> documents(Path home) throws IOException {
        List<Path> documents = new ArrayList<>();
        Path readme = home.resolve("README.md");
        if (Files.isReadable(readme)) {
            documents.add(readme.toRealPath());
        }
        Path docs = home.resolve("docs");
        if (Files.isDirectory(docs)) {
            try (Stream<Path> files = Files.walk(docs)) {
                files.filter(file -> file.toString().endsWith(".md"))
                        .filter(Files::isReadable)
                        .sorted()
                        .map(InputFiles::realPath)
                        .forEach(documents::add);
            }
        }
        if (documents.isEmpty()) {
            throw new UsageException(
                    "there are no documents in " + home + " to count by default; specify files with --input");
        }
        return documents;
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot find " + path, e);
        }
    }
}
