package io.streamwright.examples.handlers;

import io.streamwright.cli.launch.Launcher;
import io.streamwright.errors.StreamsException;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Job;
import io.streamwright.examples.handlers.RecordingHandler.Answer;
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

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** The task into which no error is injected. */
    private static final int LUCKY = 0;

    private static final int NOT_YET = -1;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The directory for local state (default: data/handlers in the project).")
    Optional<Path> data = Optional.empty();

    public HandlersJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws InterruptedException {
        Launcher.quiet("transaction", "error");
        Path state = DataDirectory.create(data, console, "handlers").path().resolve("state");
        String address = "memory:handlers-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
        try (LogClient log = Logs.open(address, Map.of())) {
            for (String topic : CountTopology.TOPICS) {
                log.topics().create(new TopicSpec(topic, CountTopology.TASKS, Map.of()));
            }
            try (Readings readings = new Readings(log)) {
                return new Show(CountTopology.settings(address, state), readings, console).run();
            }
        }
    }

    /** One run of the job. Confined to the job's thread. */
    private static final class Show {
        private final Properties settings;
        private final Readings readings;
        private final Console console;
        private final FaultyLog log = new FaultyLog();
        private final TaskCalls calls = new TaskCalls(log);
        private final RecordingHandler witness = new RecordingHandler();

        Show(Properties settings, Readings readings, Console console) {
            this.settings = settings;
            this.readings = readings;
            this.console = console;
        }

        boolean run() throws InterruptedException {
            console.say(
                    "%d tasks count readings, each in a transaction of its own; task %s is left alone",
                    CountTopology.TASKS, CountTopology.task(LUCKY));
            try (StreamsApp app = newApp()) {
                app.cleanUp();
                app.start();
                readings.write();
                awaitCaughtUp(app);
                for (InjectedError mishap : InjectedError.PASSING) {
                    passes(mishap);
                }
                awaitCaughtUp(app);
                console.say("");
                console.say("all of them got over it: %,d readings are counted", readings.countedOnce());
            }
            stops(InjectedError.LASTING);
            return isRight();
        }

        private StreamsApp newApp() {
            StreamsApp app = new StreamsApp(CountTopology.topology(), settings, log);
            app.setTransactionErrorHandler(witness);
            return app;
        }

        private static void awaitCaughtUp(StreamsApp app) throws InterruptedException {
            if (!app.awaitCaughtUp(PATIENCE)) {
                throw new StreamsException("the application has not caught up in " + PATIENCE.toSeconds() + " s");
            }
        }

        /** Injects a recoverable error, and produces input until every task has committed again. */
        private void passes(InjectedError mishap) throws InterruptedException {
            tell(mishap);
            int asked = witness.answered();
            Counts before = calls.now();
            Fault fault = mishap.strike(log);
            int struckAt = NOT_YET;
            boolean over = false;
            while (!over) {
                Counts round = calls.now();
                readings.write();
                calls.awaitCommit(LUCKY, round);
                int commits = calls.now().commits().get(mishap.task());
                over = struckAt != NOT_YET && commits > struckAt && haveAllCommittedSince(before);
                if (struckAt == NOT_YET && fault.fired() == mishap.times()) {
                    struckAt = commits;
                }
            }
            tell(asked);
            tell(mishap, before, calls.now());
        }

        private boolean haveAllCommittedSince(Counts before) {
            Counts now = calls.now();
            return IntStream.range(0, CountTopology.TASKS)
                    .allMatch(task -> now.commits().get(task) > before.commits().get(task));
        }

        /** Injects a fatal error, waits for the application to stop, then clears the fault and restarts it. */
        private void stops(InjectedError mishap) throws InterruptedException {
            tell(mishap);
            int asked = witness.answered();
            Fault fault;
            try (StreamsApp app = newApp()) {
                CountDownLatch ended = new CountDownLatch(1);
                app.setStateListener((newState, oldState) -> {
                    if (newState == State.ERROR) {
                        ended.countDown();
                    }
                });
                app.start();
                awaitCaughtUp(app);
                Counts before = calls.now();
                fault = mishap.strike(log);
                readings.write();
                if (!ended.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                    throw new StreamsException("the application has not stopped in " + PATIENCE.toSeconds() + " s");
                }
                tell(asked);
                tell(mishap, before, calls.now());
                console.say(
                        "   the application stopped: %s",
                        app.failure().map(Throwable::getMessage).orElse("why?"));
            }
            console.say("");
            console.say(
                    "the right is given back, and the application is started again where it was: %,d of %,d readings"
                            + " are counted",
                    readings.countedOnce(), readings.written());
            fault.disarm();
            try (StreamsApp app = newApp()) {
                app.start();
                awaitCaughtUp(app);
            }
        }

        private void tell(InjectedError mishap) {
            console.say("");
            console.say("%d. %s: %s", mishap.task(), mishap.category(), mishap.story());
        }

        private void tell(int asked) {
            for (Answer answer : witness.answersFrom(asked)) {
                console.say("   %s", answer);
            }
        }

        private void tell(InjectedError mishap, Counts before, Counts after) {
            int struck = mishap.task();
            console.say(
                    "   task %s meanwhile: %s aborted, %s opened anew",
                    CountTopology.task(struck),
                    after.aborts().get(struck) - before.aborts().get(struck),
                    after.openings().get(struck) - before.openings().get(struck));
            console.say(
                    "   the others committed: %s",
                    IntStream.range(0, CountTopology.TASKS)
                            .filter(task -> task != struck)
                            .mapToObj(task -> CountTopology.task(task) + " +"
                                    + (after.commits().get(task)
                                            - before.commits().get(task)))
                            .collect(Collectors.joining(", ")));
        }

        private boolean isRight() {
            long once = readings.countedOnce();
            long counts = readings.counts();
            boolean right = once == readings.written() && counts == readings.written();
            console.say(
                    "%s %,d readings were written, %,d counts came out, %,d of them in order without gap or repetition",
                    right ? "ok:" : "FAILED:", readings.written(), counts, once);
            return right;
        }
    }
}
