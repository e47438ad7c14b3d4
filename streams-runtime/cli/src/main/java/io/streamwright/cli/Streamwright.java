package io.streamwright.cli;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.cli.launch.StandardStreams;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The main class of {@code streamwright.jar}. */
@Command(
        name = "streamwright",
        description = "Works with the topics of an embedded log or of Apache Kafka. COMMAND --help explains a command.")
public final class Streamwright {
    private Streamwright() {}

    public static void main(String[] args) {
        System.exit(run(StandardStreams.ofProcess(), args));
    }

    /** Runs a command in this process, and returns its exit code. */
    public static int run(StandardStreams streams, String... args) {
        CommandLine root = new CommandLine(new Streamwright());
        logCommands(streams).forEach(root::addSubcommand);
        root.addSubcommand(new DeadLettersCommand(streams));
        return Launcher.run(root.addSubcommand(new ResetCommand(streams)), streams, args);
    }

    /** Returns the commands that the examples offer too. They have their own jobs for {@code reset} and {@code dead-letters}. */
    public static List<Object> logCommands(StandardStreams streams) {
        return List.of(
                new TopicsCommand(streams),
                new ProduceCommand(streams),
                new ConsumeCommand(streams),
                new LagCommand(streams),
                new TransactionsCommand(streams),
                new CheckCommand(streams),
                new SavepointCommand(streams),
                new DrainCommand(streams),
                new ResumeCommand(streams),
                new MendCommand(streams),
                new RescaleCommand(streams),
                new CompareCommand(streams),
                new SwitchCommand(streams),
                new ClearUpCommand(streams),
                new BackupCommand(streams),
                new RepairCommand(streams));
    }
}
