package io.streamwright.examples;

/**
 * A command-line option of a job.
 *
 * @param name the name including dashes, such as {@code --data}
 * @param placeholder the name of the value in the help text; empty for a flag
 * @param repeatable whether it takes several values, either in a row or by repeating the option
 * @param meaning a one-line description for the help text
 */
public record Option(String name, String placeholder, boolean repeatable, String meaning) {

    public static final Option DATA =
            value("--data", "DIR", "where the topics and the state are kept (default: data/JOB in the project)");

    public static final Option BOOTSTRAP_SERVER = value(
            "--bootstrap-server",
            "HOST:PORT",
            "keep the topics on this broker of Apache Kafka, and only the state here");

    public static final Option PARTITIONS =
            value("--partitions", "N", "partitions of each topic, when they are created");

    public static final Option WORKERS = value("--workers", "N", "threads that process (default: 2)");

    public static final Option PROGRESS =
            value("--progress-ms", "N", "milliseconds between lines of progress where the output is no terminal");

    public static final Option VERBOSE =
            flag("--verbose", "log the life cycle too, and show the stack trace of a failure");

    public static final Option HELP = flag("--help", "show this text");

    private static final long DEFAULT_WORKERS = 2;
    private static final long MAX_WORKERS = 256;

    /** Returns an option that takes one value. */
    public static Option value(String name, String placeholder, String meaning) {
        return new Option(name, placeholder, false, meaning);
    }

    /** Returns an option that takes any number of values. */
    public static Option values(String name, String placeholder, String meaning) {
        return new Option(name, placeholder, true, meaning);
    }

    /** Returns an option without a value. */
    public static Option flag(String name, String meaning) {
        return new Option(name, "", false, meaning);
    }

    /** Returns the value of {@link #WORKERS}, or its default. */
    public static long workers(Arguments arguments) {
        return arguments.number(WORKERS, 1, MAX_WORKERS).orElse(DEFAULT_WORKERS);
    }

    boolean takesValue() {
        return !placeholder.isEmpty();
    }

    /** Returns the option's syntax, such as {@code --data DIR}. */
    String usage() {
        return takesValue() ? name + " " + placeholder + (repeatable ? "..." : "") : name;
    }
}
