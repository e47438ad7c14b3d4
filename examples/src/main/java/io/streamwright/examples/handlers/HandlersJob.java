package io.streamwright.examples.handlers;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.errors.StreamsException;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.InspectOptions;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.Job;
import io.streamwright.examples.handlers.RecordingHandler.Handled;
import io.streamwright.examples.handlers.TaskCalls.Counts;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Injects an error of each category into a different task, and shows the effect on all tasks. */
@Command(
        name = "handlers",
        header = "Injects an error of each category and shows how the tasks recover.",
        description = """
                Six tasks count sensor readings on an in-memory log. Five of them get an error, each of another category,
                and a transaction.error.handler records the default response. The last error stops the application,
                which is then restarted. The exit code is 1 unless every reading is counted once. See docs/errors.md.
                """)
public final class HandlersJob extends Job {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** The task into which no error is injected. */
    private static final int HEALTHY_TASK = 0;

    private static final int NOT_YET = -1;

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
        Launcher.quiet("transaction", "error");
        Path state = DataDirectory.create(data, console, "handlers").path().resolve("state");
        String address = "memory:handlers-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
        try (Inspection inspection = new Inspection(inspect, console);
                LogClient log = Logs.open(address, Map.of())) {
            for (String topic : CountTopology.TOPICS) {
                log.topics().create(new TopicSpec(topic, CountTopology.TASKS, Map.of()));
            }
            try (Readings readings = new Readings(log)) {
                return new Demonstration(CountTopology.settings(address, state), readings, inspection, console).run();
            }
        }
    }

    /** One run of the job. Confined to the job's thread. */
    private static final class Demonstration {
        private final Properties settings;
        private final Readings readings;
        private final Inspection inspection;
        private final Console console;
        private final FaultyLog log = new FaultyLog();
        private final TaskCalls calls = new TaskCalls(log);
        private final RecordingHandler handler = new RecordingHandler();

        Demonstration(Properties settings, Readings readings, Inspection inspection, Console console) {
            this.settings = settings;
            this.readings = readings;
            this.inspection = inspection;
            this.console = console;
        }

        boolean run() throws InterruptedException {
            console.printLine(
                    "%d tasks count readings, each in a transaction of its own; task %s gets no error",
                    CountTopology.TASKS, CountTopology.task(HEALTHY_TASK));
            Fault missingAcl;
            try (StreamsApp app = newApp(inspection.addTo(settings))) {
                CountDownLatch failed = new CountDownLatch(1);
                app.setStateListener((newState, oldState) -> {
                    if (newState == State.ERROR) {
                        failed.countDown();
                    }
                });
                app.cleanUp();
                app.start();
                inspection.printUrl(app);
                readings.write();
                awaitCaughtUp(app);
                for (InjectedError error : InjectedError.RECOVERABLE) {
                    showRecovery(error);
                }
                awaitCaughtUp(app);
                console.printLine("");
                console.printLine("all tasks recovered: %,d readings are counted", readings.countedOnce());
                missingAcl = showShutdown(InjectedError.FATAL, app, failed);
                inspection.awaitCtrlC();
            }
            restart(missingAcl);
            return verify();
        }

        private StreamsApp newApp(Properties appSettings) {
            StreamsApp app = new StreamsApp(CountTopology.topology(), appSettings, log);
            app.setTransactionErrorHandler(handler);
            return app;
        }

        private static void awaitCaughtUp(StreamsApp app) throws InterruptedException {
            if (!app.awaitCaughtUp(TIMEOUT)) {
                throw new StreamsException("the application has not caught up in " + TIMEOUT.toSeconds() + " s");
            }
        }

        /** Injects a recoverable error, and produces input until every task has committed again. */
        private void showRecovery(InjectedError error) throws InterruptedException {
            print(error);
            int handledBefore = handler.handledCount();
            Counts before = calls.now();
            Fault fault = error.inject(log);
            int commitsAtFailure = NOT_YET;
            boolean over = false;
            while (!over) {
                Counts round = calls.now();
                readings.write();
                calls.awaitCommit(HEALTHY_TASK, round);
                int commits = calls.now().commits().get(error.task());
                over = commitsAtFailure != NOT_YET && commits > commitsAtFailure && haveAllCommittedSince(before);
                if (commitsAtFailure == NOT_YET && fault.fired() == error.times()) {
                    commitsAtFailure = commits;
                }
            }
            print(handledBefore);
            print(error, before, calls.now());
        }

        private boolean haveAllCommittedSince(Counts before) {
            Counts now = calls.now();
            return IntStream.range(0, CountTopology.TASKS)
                    .allMatch(task -> now.commits().get(task) > before.commits().get(task));
        }

        /** Injects a fatal error, waits for the application to stop, and returns the fault, which is still armed. */
        private Fault showShutdown(InjectedError error, StreamsApp app, CountDownLatch failed)
                throws InterruptedException {
            print(error);
            int handledBefore = handler.handledCount();
            Counts before = calls.now();
            Fault fault = error.inject(log);
            readings.write();
            if (!failed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new StreamsException("the application has not stopped in " + TIMEOUT.toSeconds() + " s");
            }
            print(handledBefore);
            print(error, before, calls.now());
            console.printLine(
                    "   the application stopped: %s",
                    app.failure().map(Throwable::getMessage).orElse("unknown cause"));
            return fault;
        }

        private void restart(Fault fault) throws InterruptedException {
            console.printLine("");
            console.printLine(
                    "the ACL is restored, and the application restarts: %,d of %,d readings" + " are counted",
                    readings.countedOnce(), readings.written());
            fault.disarm();
            try (StreamsApp app = newApp(settings)) {
                app.start();
                awaitCaughtUp(app);
            }
        }

        private void print(InjectedError error) {
            console.printLine("");
            console.printLine("%d. %s: %s", error.task(), error.category(), error.description());
        }

        private void print(int handledBefore) {
            for (Handled handled : handler.handledFrom(handledBefore)) {
                console.printLine("   %s", handled);
            }
        }

        private void print(InjectedError error, Counts before, Counts after) {
            int failedTask = error.task();
            console.printLine(
                    "   task %s meanwhile: %s aborted, %s reopened",
                    CountTopology.task(failedTask),
                    after.aborts().get(failedTask) - before.aborts().get(failedTask),
                    after.openings().get(failedTask) - before.openings().get(failedTask));
            console.printLine(
                    "   the others committed: %s",
                    IntStream.range(0, CountTopology.TASKS)
                            .filter(task -> task != failedTask)
                            .mapToObj(task -> CountTopology.task(task) + " +"
                                    + (after.commits().get(task)
                                            - before.commits().get(task)))
                            .collect(Collectors.joining(", ")));
        }

        private boolean verify() {
            long once = readings.countedOnce();
            long counts = readings.counts();
            boolean right = once == readings.written() && counts == readings.written();
            console.printLine(
                    "%s %,d readings were written, %,d counts were emitted, %,d of them in order without gaps or duplicates",
                    right ? "ok:" : "FAILED:", readings.written(), counts, once);
            return right;
        }
    }
}
