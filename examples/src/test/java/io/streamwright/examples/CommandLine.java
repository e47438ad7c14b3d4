package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.cli.launch.StandardStreams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.function.ToIntFunction;

/** Runs command lines in this process. */
public final class CommandLine {
    private CommandLine() {}

    /** Runs {@code examples/run words} in a project whose directory is {@code home}. */
    public static Outcome run(Path home, String... words) {
        return pipe("", home, words);
    }

    /** Runs the same with text on standard input. */
    public static Outcome pipe(String input, Path home, String... words) {
        return capture(input, streams -> Main.run(new Console(home, false, true, streams), words));
    }

    static Outcome capture(String input, ToIntFunction<StandardStreams> command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = command.applyAsInt(new StandardStreams(
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8)));
        return new Outcome(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    }

    /** The result of running a command. */
    public record Outcome(int exitCode, String out, String err) {}
}
