package io.streamwright.mend;

import io.streamwright.change.command.CommandTime;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;

/** Mends an output on a manual clock. */
public final class SimulatedMend {
    private SimulatedMend() {}

    public static MendResult run(OutputMend command, String output, Duration timeout, CommandTime time) {
        return command.mend(output, timeout, time);
    }

    /** Mends an output as a user with all ACLs, who accepts the question. */
    public static MendResult run(SimulatedApp app, String output) {
        return run(
                commandFor(app, UnaryOperator.identity()),
                output,
                Duration.ofMinutes(1),
                new CommandTime(app.cluster().timeline(), app::runFor));
    }

    /** Returns a command that has accepted the question, with a wrapper around its connection. */
    static OutputMend commandFor(SimulatedApp app, UnaryOperator<EngineLog> wrapper) {
        return OutputMend.of(app.settingsOfTools(), logOf(app, wrapper)).accepting(OutputMend.OTHER_PRODUCERS);
    }

    static LogProvider logOf(SimulatedApp app, UnaryOperator<EngineLog> wrapper) {
        return Proxies.mapping(
                LogProvider.class,
                app.logOfTools(),
                "open",
                (EngineLog log) -> Proxies.around(EngineLog.class, wrapper.apply(log), (method, arguments, call) -> {
                    if (method.equals("join") && app.instances().stream().anyMatch(SimulatedInstance::isUp)) {
                        throw new GroupMaxSizeReachedException("the group has members");
                    }
                    return call.get();
                }));
    }
}
