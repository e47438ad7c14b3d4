package io.streamwright.cli.launch;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import java.io.PrintWriter;
import java.lang.reflect.Field;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Runs a command. The exit code is 0 for success, 1 for a failure, and 2 for invalid arguments or input. */
public final class Launcher {
    private static final String VERBOSE = "--verbose";
    private static final String LOG_LEVEL = "org.slf4j.simpleLogger.log.io.streamwright";
    private static final int HELP_WIDTH = 120;
    private static final int OPTION_WIDTH = 32;

    private Launcher() {}

    /** Adds {@code --help} and {@code --verbose} to the command and its subcommands, runs it and returns the exit code. */
    public static int run(CommandLine root, StandardStreams streams, String... args) {
        addStandardOptions(root);
        int exitCode = root.setOut(new PrintWriter(streams.out(), true, UTF_8))
                .setErr(new PrintWriter(streams.err(), true, UTF_8))
                .setExpandAtFiles(false)
                .setPosixClusteredShortOptionsAllowed(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpWidth(HELP_WIDTH)
                .setUsageHelpLongOptionsMaxWidth(OPTION_WIDTH)
                .setExecutionStrategy(Launcher::execute)
                .setParameterExceptionHandler((invalid, _) -> reportInvalid(invalid))
                .setExecutionExceptionHandler((failure, command, _) -> reportFailure(failure, command))
                .execute(args);
        streams.out().flush();
        return exitCode;
    }

    private static void addStandardOptions(CommandLine command) {
        command.getCommandSpec()
                .addOption(OptionSpec.builder(VERBOSE)
                        .description("Log at INFO level, and print the stack trace of a failure.")
                        .build())
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build())
                .usageMessage()
                .abbreviateSynopsis(true)
                .sortOptions(false);
        command.getSubcommands().values().forEach(Launcher::addStandardOptions);
    }

    private static int execute(ParseResult parsed) {
        CommandLine command = Iterables.getLast(parsed.asCommandLineList());
        if (!command.getSubcommands().isEmpty()) {
            command.usage(command.getOut());
            return ExitCode.OK;
        }
        boolean verbose = parsed.asCommandLineList().stream()
                .anyMatch(each -> each.getParseResult().hasMatchedOption(VERBOSE));
        System.setProperty(LOG_LEVEL, verbose ? "info" : "warn");
        quiet("runtime.StreamsApp", "off"); // its failure is reported here, without the stack trace
        try {
            command.getParseResult().matchedArgs().forEach(Launcher::validate);
            return new CommandLine.RunLast().execute(parsed);
        } catch (UsageException | LinkageError failure) {
            return reportFailure(failure, command);
        }
    }

    /** Returns whether the running command was given {@code --verbose}. */
    public static boolean isVerbose() {
        return "info".equals(System.getProperty(LOG_LEVEL));
    }

    /** Sets the level of a logger below {@code io.streamwright} unless verbose. Call it before the logger is created. */
    public static void quiet(String logger, String level) {
        System.setProperty(LOG_LEVEL + "." + logger, isVerbose() ? "info" : level);
    }

    private static void validate(ArgSpec argument) {
        String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
        Between range = argument.userObject() instanceof Field field ? field.getAnnotation(Between.class) : null;
        for (String text : argument.originalStringValues()) {
            if (text.isEmpty() && argument.arity().max() > 0) {
                throw new UsageException(name + " needs a value");
            }
            if (range != null && (Long.parseLong(text) < range.min() || Long.parseLong(text) > range.max())) {
                throw new UsageException(name + " takes a whole number from " + range.min() + " to " + range.max()
                        + ", not '" + text + "'");
            }
        }
    }

    private static int reportInvalid(ParameterException invalid) {
        CommandLine command = invalid.getCommandLine();
        PrintWriter err = command.getErr();
        if (invalid instanceof UnmatchedArgumentException unmatched
                && !unmatched.isUnknownOption()
                && !command.getSubcommands().isEmpty()) {
            err.println("unknown command '" + unmatched.getUnmatched().getFirst() + "'; the commands are "
                    + String.join(", ", command.getSubcommands().keySet()));
            unmatched.getSuggestions().stream()
                    .findFirst()
                    .ifPresent(name -> err.println("Did you mean " + name + "?"));
        } else {
            err.println(nameOf(command) + ": " + invalid.getMessage());
            UnmatchedArgumentException.printSuggestions(invalid, err);
            err.println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
        }
        return ExitCode.USAGE;
    }

    private static int reportFailure(Throwable failure, CommandLine command) {
        command.getOut().flush();
        PrintWriter err = command.getErr();
        if (failure instanceof UsageException) {
            err.println(nameOf(command) + ": " + failure.getMessage());
            return ExitCode.USAGE;
        }
        err.println(nameOf(command) + " failed: " + Explanation.of(failure));
        if (isVerbose()) {
            failure.printStackTrace(err);
        } else {
            err.println("(" + VERBOSE + " shows the stack trace)");
        }
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.SOFTWARE;
    }

    private static String nameOf(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        return spec.parent() == null
                ? spec.name()
                : spec.qualifiedName().substring(spec.root().name().length() + 1);
    }
}
