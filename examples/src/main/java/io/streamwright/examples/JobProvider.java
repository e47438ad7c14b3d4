package io.streamwright.examples;

import java.util.List;

/** Adds the jobs of another module to {@code examples/run}. Found through the service loader. */
public interface JobProvider {
    List<Job> jobs(Console console);
}
