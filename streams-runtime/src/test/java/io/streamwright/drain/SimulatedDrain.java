package io.streamwright.drain;

import io.streamwright.change.command.CommandTime;
import java.time.Duration;

/** Drains an application on a manual clock. */
public final class SimulatedDrain {
    private SimulatedDrain() {}

    public static void run(ApplicationDrain command, Duration timeout, CommandTime time) {
        command.drain(timeout, time);
    }
}
