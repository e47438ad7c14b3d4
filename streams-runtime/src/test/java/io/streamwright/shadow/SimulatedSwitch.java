package io.streamwright.shadow;

import io.streamwright.change.command.CommandTime;
import java.time.Duration;

/** Switches to a shadow on a manual clock. */
public final class SimulatedSwitch {
    private SimulatedSwitch() {}

    public static boolean run(ShadowSwitch command, Duration timeout, CommandTime time) {
        return command.run(timeout, time);
    }

    public static void cancel(ShadowSwitch command, CommandTime time) {
        command.cancel(time);
    }
}
