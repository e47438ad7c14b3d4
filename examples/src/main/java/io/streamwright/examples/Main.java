package io.streamwright.examples;

import io.streamwright.cli.Streamwright;
import io.streamwright.cli.launch.Launcher;
import io.streamwright.examples.cdc.CdcJob;
import io.streamwright.examples.deadletters.DeadLettersJob;
import io.streamwright.examples.flights.FlightsJob;
import io.streamwright.examples.handlers.HandlersJob;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.examples.orders.OrdersJob;
import io.streamwright.examples.quakes.QuakesJob;
import io.streamwright.examples.reset.ResetJob;
import io.streamwright.examples.wordcount.WordCountJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Runs the job named on the command line. */
@Command(
        name = "examples/run",
        description = "Runs an example, or a command of the streamwright tool. COMMAND --help explains it.",
        footer = "%n'examples/run bench --help' explains the benchmark.")
public final class Main {
    private Main() {}

    static void main(String[] args) {
        System.exit(run(Console.ofProcess(), args));
    }

    static int run(Console console, String... args) {
        // A job and a command of the tool have this name. Only the command has subcommands.
        if (args.length > 1
                && args[0].equals("dead-letters")
                && List.of("list", "replay").contains(args[1])) {
            return Streamwright.run(console.streams(), args);
        }
        List<Object> commands = new ArrayList<>(List.of(
                new WordCountJob(console),
                new LedgerJob(console),
                new HandlersJob(console),
                new DeadLettersJob(console),
                new OrdersJob(console),
                new QuakesJob(console),
                new FlightsJob(console),
                new CdcJob(console),
                new ResetJob(console)));
        ServiceLoader.load(JobProvider.class).forEach(provider -> commands.addAll(provider.jobs(console)));
        // Reading the options of every command would add noticeably to a short job.
        Optional<Object> named = commands.stream()
                .filter(command -> args.length > 0
                        && command.getClass()
                                .getAnnotation(Command.class)
                                .name()
                                .equals(args[0]))
                .findFirst();
        if (named.isEmpty()) {
            commands.addAll(Streamwright.logCommands(console.streams()));
        }
        CommandLine root = new CommandLine(new Main());
        named.ifPresentOrElse(root::addSubcommand, () -> commands.forEach(root::addSubcommand));
        return Launcher.run(root, console.streams(), args);
    }
}
