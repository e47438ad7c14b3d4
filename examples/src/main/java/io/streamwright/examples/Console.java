package io.streamwright.examples;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The output streams and project directory of a job.
 *
 * @param terminal whether the output is a terminal, on which a line can be overwritten
 */
public record Console(Path home, boolean terminal, PrintStream out, PrintStream err) {
    /** Set by {@code examples/run}. */
    static final String HOME_PROPERTY = "streamwright.home";

    static final String TERMINAL_PROPERTY = "streamwright.terminal";

    static Console ofProcess() {
        return new Console(
                Path.of(System.getProperty(HOME_PROPERTY, "")).toAbsolutePath().normalize(),
                Boolean.getBoolean(TERMINAL_PROPERTY),
                System.out,
                System.err);
    }

    /** Prints a line, formatted as by {@link String#format} in the root locale. */
    public void say(String format, Object... values) {
        out.println(String.format(Locale.ROOT, format, values));
        out.flush();
    }
}
