package io.streamwright.examples;

import java.io.IOException;
import java.util.List;

/** A subcommand of {@code examples/run}. */
public interface Job {

    /** Returns the job's name on the command line. */
    String name();

    /** Returns a one-line summary for the job list. */
    String summary();

    /** Returns the description shown by {@code --help}. */
    String description();

    /** Returns the supported options other than {@link Option#VERBOSE} and {@link Option#HELP}. */
    List<Option> options();

    /**
     * Runs the job to completion.
     *
     * @return whether all of the job's checks passed
     * @throws UsageException if the arguments are invalid
     */
    boolean run(Arguments arguments, Console console) throws IOException, InterruptedException;
}
