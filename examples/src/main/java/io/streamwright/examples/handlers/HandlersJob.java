package io.streamwright.examples.handlers;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.InspectOptions;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.Job;
import io.streamwright.examples.handlers.coordinator.FaultyCoordinator;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicSpec;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Injects an error of each category into one of two tasks, followed by two faults of the coordinator. */
@Command(
        name = "handlers",
        header = "Injects an error of each category and shows how the tasks recover.",
        description = """
                Two tasks count sensor readings on an in-memory log. One gets an error of each category, and the job prints
                the handler's answer with the task's offset and count. The last error stops the application, which is then
                restarted. Two more commits meet the faults of KAFKA-19999: a marker's response is lost, and the coordinator
                restarts. The exit code is 1 unless every reading is counted once. See docs/errors/errors.md.
                """)
public final class HandlersJob extends Job {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The directory for local state (default: data/handlers in the project).")
    Optional<Path> data = Optional.empty();

    @Mixin
    InspectOptions inspect = new InspectOptions();

    public HandlersJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws InterruptedException {
        // The report shows the injected errors; any other failure is thrown.
        Launcher.quiet("runtime.Lifecycle", "off");
        Launcher.quiet("transaction", "error");
        Launcher.quiet("log.embedded.execution", "error");
        Path state = DataDirectory.create(data, console, "handlers").path().resolve("state");
        try (Inspection inspection = new Inspection(inspect, console);
                FaultyCoordinator coordinator = new FaultyCoordinator();
                LogClient log = coordinator.open(FaultyCoordinator.ADDRESS, Map.of())) {
            for (String topic : CountTopology.TOPICS) {
                log.topics().create(new TopicSpec(topic, CountTopology.TASKS, Map.of()));
            }
            try (Readings readings = new Readings(log)) {
                return new Demonstration(coordinator, readings, console)
                        .run(CountTopology.settings(FaultyCoordinator.ADDRESS, state), inspection);
            }
        }
    }
}
