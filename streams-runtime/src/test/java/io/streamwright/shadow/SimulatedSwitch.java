package io.streamwright.shadow;

import io.streamwright.change.command.CommandTime;
import io.streamwright.log.client.LogProvider;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Switches to a shadow on a manual clock. */
public final class SimulatedSwitch {
    private SimulatedSwitch() {}

    public static boolean run(ShadowSwitch command, Duration timeout, CommandTime time) {
        return command.run(timeout, time);
    }

    public static void cancel(ShadowSwitch command, CommandTime time) {
        command.cancel(time);
    }

    public static List<ComparedOutput> compare(
            ShadowComparison command, LogProvider log, CommandTime time, Consumer<String> progress) {
        return command.run(log, time, progress);
    }
}
