package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's demonstration, with each side killed. The long run kills the application more often. */
@Tag("process")
final class TwoTerminalsTest {
    private static final String APPLICATION = "word-count --follow --data data/live";
    private static final String CONSUME = "consume counts --follow -b embedded:data/live/log";
    private static final String PRODUCE = "produce lines -b embedded:data/live/log";

    @TempDir
    Path directory;

    @Test
    void commands_areThoseOfTheManual() {
        assertThat(Path.of("../docs/operate/embedded-log.md")).content(UTF_8).contains(APPLICATION, CONSUME, PRODUCE);
    }

    @Test
    void typedLines_areCountedOnce_whicheverSideIsKilled() throws Exception {
        try (Terminal first = new Terminal(directory, APPLICATION);
                Terminal consume = new Terminal(directory, CONSUME)) {
            first.awaitOutput("until stopped");
            long lines = 1;
            try (Terminal produce = new Terminal(directory, PRODUCE)) {
                produce.type("hello");
                consume.awaitOutput("hello\t1\n");
                lines = killWhileTyping(first, produce, lines);
                for (int kill = 1; kill < (Boolean.getBoolean("long") ? 10 : 1); kill++) {
                    try (Terminal restarted = new Terminal(directory, APPLICATION)) {
                        restarted.awaitOutput("until stopped");
                        lines = killWhileTyping(restarted, produce, lines);
                    }
                }
                produce.awaitOutput("records committed: " + lines + "\n");
            }

            // One of the tools has owned the log since the kill, and the producer is now dead too.
            try (Terminal last = new Terminal(directory, APPLICATION)) {
                last.awaitOutput("until stopped");
                consume.awaitOutput("hello\t" + lines + "\n");
                assertThat(CommandLine.run(
                                        directory,
                                        "consume",
                                        "lines",
                                        "-b",
                                        "embedded:" + directory.resolve("data/live/log"))
                                .out()
                                .lines()
                                .count())
                        .isEqualTo(lines);
                assertThat(consume.output().lines()).doesNotHaveDuplicates().endsWith("hello\t" + lines);
            }
        }
    }

    /** Types before, during and after the kill, and returns the new number of lines. */
    private static long killWhileTyping(Terminal application, Terminal produce, long before) throws IOException {
        long lines = before;
        long acknowledged = produce.output().lines().count();
        while (lines < before + 50_000 && produce.output().lines().count() < acknowledged + 3) {
            produce.type("hello");
            lines++;
        }
        application.close();
        produce.type("hello");
        return lines + 1;
    }
}
