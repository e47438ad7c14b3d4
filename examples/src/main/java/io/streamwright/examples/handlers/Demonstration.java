package io.streamwright.examples.handlers;

import io.streamwright.StoreQueryParameters;
import io.streamwright.errors.StreamsException;
import io.streamwright.examples.Console;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.handlers.CountTopology.Step;
import io.streamwright.examples.handlers.RecordingHandler.Handled;
import io.streamwright.examples.handlers.coordinator.FaultyCoordinator;
import io.streamwright.examples.handlers.coordinator.FaultyCoordinator.Completion;
import io.streamwright.examples.handlers.coordinator.MarkerFault;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultBuilder;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/** Takes one task through each fault in turn. Confined to the job's thread. */
final class Demonstration {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int HEALTHY = 0;
    private static final int FAILING = 1;

    private final FaultyCoordinator coordinator;
    private final FaultyLog log;
    private final Readings readings;
    private final Report report;

    // The stream threads add to these lists, which each injected error starts afresh.
    private final List<Step> steps = new CopyOnWriteArrayList<>();
    private final List<Handled> errors = new CopyOnWriteArrayList<>();

    Demonstration(FaultyCoordinator coordinator, Readings readings, Console console) {
        this.coordinator = coordinator;
        this.log = FaultyLog.over(coordinator);
        this.readings = readings;
        this.report = new Report(console, CountTopology.task(FAILING), CountTopology.task(HEALTHY));
    }

    /** Returns whether each reading was counted once. */
    boolean run(Properties settings, Inspection inspection) throws InterruptedException {
        Position beforeShutdown;
        try (StreamsApp app = newApp(inspection.addTo(settings))) {
            CountDownLatch stopped = watchForShutdown(app);
            readings.write(HEALTHY);
            readings.write(FAILING);
            app.cleanUp();
            app.start();
            inspection.printUrl(app);
            report.introduction();
            showRecovery(app, new ConcurrentTransactionsException("the previous transaction is still completing"));
            showRecovery(app, new NotCoordinatorException("the coordinator has moved to another broker"));
            showRecovery(app, new TransactionAbortableException("the broker rejects the transaction"));
            showRecovery(app, new ProducerFencedException("a newer producer has this transactional id"));

            beforeShutdown = awaitCommit(app);
            failNextReading(new TopicAuthorizationException("the WRITE ACL is missing", Set.of(CountTopology.COUNTS)));
            if (!stopped.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new StreamsException("the application has not stopped in " + TIMEOUT.toSeconds() + " s");
            }
            inspection.awaitCtrlC();
        }
        try (StreamsApp app = newApp(settings)) {
            app.start();
            reportRecovery(beforeShutdown, awaitCommit(app), "stops too");
            report.restart();

            report.markerIntroduction();
            for (MarkerFault fault : MarkerFault.values()) {
                showCompletion(app, fault);
            }
        }
        Readings.Audit audit = readings.audit();
        report.audit(audit);
        return audit.isExact();
    }

    private StreamsApp newApp(Properties settings) {
        StreamsApp app = new StreamsApp(CountTopology.topology(steps::add), settings, log);
        app.setTransactionErrorHandler(new RecordingHandler(errors::add));
        return app;
    }

    private static CountDownLatch watchForShutdown(StreamsApp app) {
        CountDownLatch stopped = new CountDownLatch(1);
        app.setStateListener((newState, _) -> {
            if (newState == StreamsApp.State.ERROR) {
                stopped.countDown();
            }
        });
        return stopped;
    }

    private void showRecovery(StreamsApp app, RuntimeException error) throws InterruptedException {
        Position before = awaitCommit(app);
        long healthyBefore = readings.awaitCount(HEALTHY, TIMEOUT);
        long healthyAfter;
        // Holding the second attempt proves that the other task commits before this one has recovered.
        Fault secondAttempt = atCommit().skip(1).hold();
        try {
            failNextReading(error);
            secondAttempt.awaitFired(TIMEOUT);
            readings.write(HEALTHY);
            healthyAfter = readings.awaitCount(HEALTHY, TIMEOUT);
        } finally {
            secondAttempt.release();
        }
        reportRecovery(before, awaitCommit(app), healthyBefore + " -> " + healthyAfter);
    }

    /** Waits until all input is committed, and returns the failing task's offset in the log and count in its store. */
    private Position awaitCommit(StreamsApp app) throws InterruptedException {
        if (!app.awaitCaughtUp(TIMEOUT)) {
            throw new StreamsException("the application has not caught up in " + TIMEOUT.toSeconds() + " s");
        }
        ReadOnlyKeyValueStore<String, Long> counts = app.store(
                StoreQueryParameters.fromNameAndType(CountTopology.STORE, QueryableStoreTypes.keyValueStore()));
        return new Position(
                readings.committedOffset(FAILING), Objects.requireNonNull(counts.get(Readings.sensor(FAILING))));
    }

    private FaultBuilder atCommit() {
        return log.at(LogCall.COMMIT).ofWriter(CountTopology.writer(FAILING));
    }

    private void failNextReading(RuntimeException error) {
        steps.clear();
        errors.clear();
        atCommit().fail(() -> error);
        readings.write(FAILING);
    }

    private void reportRecovery(Position before, Position after, String meanwhile) {
        List<Step> attempts =
                steps.stream().filter(step -> step.partition() == FAILING).toList();
        report.recovery(errors.getFirst(), before, attempts, after, meanwhile);
    }

    private void showCompletion(StreamsApp app, MarkerFault fault) throws InterruptedException {
        Position before = awaitCommit(app);
        CompletableFuture<Completion> completion = coordinator.inject(fault, CountTopology.writer(FAILING));
        readings.write(FAILING);
        report.completion(
                fault,
                completion.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join(),
                before,
                awaitCommit(app));
    }
}
