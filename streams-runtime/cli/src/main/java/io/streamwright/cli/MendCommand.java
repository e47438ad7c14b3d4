package io.streamwright.cli;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.mend.MendResult;
import io.streamwright.mend.OutputMend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of {@link OutputMend}. */
@Command(
        name = "mend",
        header = "Makes the output topic of a table equal to that table, while the application runs.",
        description =
                "The tasks send each row again, and all other keys get tombstones. After an interruption, run it again.")
final class MendCommand implements Runnable {
    @Parameters(paramLabel = "TOPIC", description = "The output.")
    String output = "";

    @Mixin
    ApplicationOptions application = new ApplicationOptions();

    @Option(names = "--dry-run", description = "Make the checks and list the steps, but change nothing.")
    boolean dryRun;

    @Option(names = "--accept", paramLabel = "NAME", description = ApplicationOptions.ACCEPT)
    List<String> accepted = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long a step may make no progress (default: 300).")
    @Between(min = 1)
    long timeoutSeconds = 300;

    private final StandardStreams streams;

    MendCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        ApplicationOptions.explaining(() -> {
            OutputMend mend =
                    OutputMend.of(application.settings(Optional.empty())).withProgress(streams.err()::println);
            for (String name : accepted) {
                mend = mend.accepting(name);
            }
            if (dryRun) {
                mend.plan(output).forEach(step -> streams.out().println("would " + step));
            } else {
                streams.out().println(describe(mend.mend(output, Duration.ofSeconds(timeoutSeconds))));
            }
        });
    }

    private String describe(MendResult result) {
        return result.keptWindows() > 0
                ? "output " + output + " has all windows of its table, and keeps " + result.keptWindows()
                        + " others, which it cannot tell from expired ones. If some are wrong, empty the topic and mend it again"
                : "output " + output + " equals its table; deleted keys: " + result.deletedKeys();
    }
}
