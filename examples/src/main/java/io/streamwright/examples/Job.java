package io.streamwright.examples;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;

/** A picocli subcommand of {@code examples/run}. */
public abstract class Job implements Callable<Integer> {
    protected final Console console;

    protected Job(Console console) {
        this.console = console;
    }

    /** Runs the job to completion, and returns whether all of its checks passed. */
    protected abstract boolean run() throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        return run() ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
