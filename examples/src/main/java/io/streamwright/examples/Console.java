package io.streamwright.examples;

import com.google.errorprone.annotations.FormatMethod;
import io.streamwright.cli.launch.StandardStreams;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The environment of a job.
 *
 * @param home the project's directory
 * @param terminal whether the output is a terminal, on which a line can be overwritten
 * @param redirected whether standard input was redirected for this command
 */
public record Console(Path home, boolean terminal, boolean redirected, StandardStreams streams) {
    /** Returns the environment that {@code examples/run} describes in system properties. */
    public static Console ofProcess() {
        return new Console(
                Path.of(System.getProperty("streamwright.home", ""))
                        .toAbsolutePath()
                        .normalize(),
                Boolean.getBoolean("streamwright.terminal"),
                Boolean.getBoolean("streamwright.redirected"),
                StandardStreams.ofProcess());
    }

    public PrintStream out() {
        return streams.out();
    }

    public PrintStream err() {
        return streams.err();
    }

    /** Prints a line, formatted as by {@link String#format} in the root locale. */
    @FormatMethod
    public void printLine(String format, Object... values) {
        out().println(String.format(Locale.ROOT, format, values));
        out().flush();
    }
}
