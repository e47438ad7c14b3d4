package io.streamwright.testing;

import com.google.common.base.Throwables;
import io.streamwright.StreamsConfig;
import io.streamwright.StreamsMetrics;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.Interrupts;
import io.streamwright.loop.Owner;
import io.streamwright.processor.StateStore;
import io.streamwright.runtime.driven.DrivenApp;
import io.streamwright.task.Task;
import io.streamwright.task.TaskFailure;
import io.streamwright.transaction.TransactionFailedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Runs the test driver's application, with control over commits and crashes. Confined to the driver's thread. */
final class DriverApp implements AutoCloseable {
    /** A commit interval that never elapses. */
    private static final long NEVER_MS = Long.MAX_VALUE / 2;

    /**
     * The maximum number of processing iterations or commits in one call of the test driver. It keeps a topology that
     * feeds its own input from hanging the test.
     */
    private static final int MAX_STEPS = 10_000_000;

    /**
     * The number of consecutive iterations without work after which the application counts as idle. One is not enough:
     * a response, such as to a commit, wakes the consumer, whose next poll then returns nothing.
     */
    private static final int IDLE_TURNS = 2;

    /** How often an application reads the progress of its inputs. A longer gap would count as a pause, not as silence. */
    private static final long READING_INTERVAL_MS = 500;

    private final DriverTopics topics;
    private final DriverLog log;
    private final DriverClock clock;
    private final FaultyLog faults = new FaultyLog();
    private final DrivenApp app;
    private final boolean asInProduction;
    private final long idleMs;

    /** Whether the test may change threads between its calls, as Kafka's driver allows. */
    private final boolean acceptsAnyThread;

    private boolean manualCommits;
    private boolean crashed;
    private boolean injectsFaults;
    private boolean running;

    /** Whether the last run ended with a failure of user code, rather than of the log. */
    private boolean userCodeFailed;

    /** Creates an application with its own state directory, and starts it if its source topics exist. */
    DriverApp(
            Topology topology,
            DriverTopology adaptation,
            StreamsConfig settings,
            DriverTopics topics,
            DriverLog log,
            DriverClock clock,
            boolean asInProduction) {
        this.asInProduction = asInProduction;
        this.acceptsAnyThread = adaptation.isLenient();
        this.idleMs = settings.getLong(StreamsConfig.WATERMARK_IDLE_MS_CONFIG);
        this.topics = topics;
        this.log = log;
        this.clock = clock;
        Path directory = newDirectory(settings);
        try {
            this.app = DrivenApp.of(topology, settings, faults.wrap(log.newClient()), directory, clock, adaptation);
        } catch (RuntimeException e) {
            deleteEmpty(directory, e);
            throw e;
        }
        try {
            Interrupts.runDespite(this::startIfComplete);
        } catch (RuntimeException | Error e) {
            closeAfter(e);
            throw e;
        }
    }

    private static Path newDirectory(StreamsConfig settings) {
        String prefix = "topology-test-driver-";
        String parent = settings.getString(StreamsConfig.STATE_DIR_CONFIG);
        try {
            return parent == null || parent.isEmpty()
                    ? Files.createTempDirectory(prefix)
                    : Files.createTempDirectory(Files.createDirectories(Path.of(parent)), prefix);
        } catch (IOException e) {
            throw new UncheckedIOException("no directory for the stores", e);
        }
    }

    private static void deleteEmpty(Path directory, Exception cause) {
        try {
            Files.delete(directory);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // an exception cannot suppress itself
    private void closeAfter(Throwable cause) {
        try {
            close();
        } catch (RuntimeException | Error e) {
            if (e != cause) {
                cause.addSuppressed(e);
            }
        }
    }

    /** Starts the application, unless one of its source patterns matches no topic yet. */
    private void startIfComplete() {
        if (topics.isComplete(log.topics())) {
            Owner.waiving(acceptsAnyThread, () -> {
                if (asInProduction) {
                    app.startAsInProduction();
                } else {
                    app.start();
                }
                return app;
            });
            commitEvery(manualCommits ? NEVER_MS : 0);
            run();
        }
    }

    /** Creates a topic that matches a source pattern, and recreates the tasks as a rebalance would. */
    void addTopic(String topic) {
        if (app.isRunning()) {
            commit();
            app.stop();
        }
        log.create(topic, 1);
        if (!crashed) {
            startIfComplete();
        }
    }

    FaultyLog faults() {
        injectsFaults = true;
        return faults;
    }

    StreamsMetrics metrics() {
        return app.metrics();
    }

    Collection<Task> tasks() {
        requireAlive();
        return app.tasks();
    }

    Map<String, StateStore> globalStores() {
        requireAlive();
        return app.globalStores();
    }

    void commitByHand() {
        manualCommits = true;
        commitEvery(NEVER_MS);
    }

    void commitEachRecord() {
        manualCommits = false;
        commitEvery(0);
        settle();
    }

    private void commitEvery(long intervalMs) {
        app.tasks().forEach(task -> task.commitEvery(intervalMs));
    }

    /** Commits until no transaction is open, since one task's output may be another's input. */
    void commit() {
        requireAlive();
        boolean open = true;
        for (int round = 0; open; round++) {
            if (round == MAX_STEPS) {
                throw new StreamsException("something is still uncommitted after " + MAX_STEPS + " commits");
            }
            app.requestCommit();
            settle();
            open = !app.tasks().stream().allMatch(Task::isIdle);
        }
    }

    void abort() {
        requireAlive();
        if (app.isRunning()) {
            app.abort(new StreamsException("the test driver was told to abort"));
            app.takeResponses();
        }
    }

    void crash() {
        requireAlive();
        crashed = true;
        if (app.isRunning()) {
            app.stop();
        }
    }

    void restart() {
        if (!crashed) {
            throw new IllegalStateException("the application has not crashed");
        }
        crashed = false;
        try {
            startIfComplete();
        } catch (RuntimeException e) {
            crashed = !app.isRunning();
            throw e;
        }
    }

    private void requireAlive() {
        if (crashed) {
            throw new IllegalStateException("the application has crashed: call restart() first");
        }
    }

    /** Runs the application until it is idle. Does nothing if it is stopped. */
    void settle() {
        if (app.isRunning()) {
            app.resume();
            if (!manualCommits) {
                app.requestCommit();
            }
            run();
        }
    }

    /**
     * Advances the clock and runs the application. Idle times elapse first, one after the other, because results that
     * one of them releases start the next one downstream. The wall clock then jumps, so that each punctuation runs once.
     */
    void advanceClock(long byMs) {
        long leftMs = byMs;
        try {
            long quietMs = 0;
            while (asInProduction && app.isRunning() && leftMs > 0 && quietMs - READING_INTERVAL_MS <= idleMs) {
                long stepMs = Math.min(leftMs, READING_INTERVAL_MS);
                clock.pass(stepMs);
                leftMs -= stepMs;
                app.resume();
                quietMs = run() ? 0 : quietMs + stepMs;
            }
        } finally {
            clock.pass(leftMs);
            clock.advance(byMs);
        }
        settle();
    }

    /** Forwards the results of the asynchronous calls that the test has completed since the last run. */
    void takeCompletedCalls() {
        if (!running && app.tasks().stream().anyMatch(Task::hasDueWork)) {
            run();
        }
    }

    /** Drops the records on which tasks have failed. With manual commits or injected faults they are retried instead. */
    void skipFailedRecords() {
        if (manualCommits || injectsFaults || !userCodeFailed) {
            return;
        }
        userCodeFailed = false;
        for (Task task : app.tasks()) {
            if (task.isStarted() && !task.isRunning()) {
                Map<TopicPartition, Long> positions = new LinkedHashMap<>();
                task.inputs().queues().all().forEach(queue -> positions.put(queue.partition(), 0L));
                positions.putAll(task.committedOffsets());
                if (log.offsets().skipNext(positions)) {
                    // The task may have fetched the record again since it rewound.
                    task.inputs()
                            .queues()
                            .all()
                            .forEach(queue -> task.inputs()
                                    .seek(queue, positions.getOrDefault(queue.partition(), 0L), queue.partitionTime()));
                }
            }
        }
    }

    /** Runs the application until it is idle, and returns whether it had any work. */
    private boolean run() {
        running = true;
        try {
            return Owner.waiving(acceptsAnyThread, this::runUntilIdle);
        } finally {
            running = false;
        }
    }

    private boolean runUntilIdle() {
        boolean worked = false;
        userCodeFailed = false;
        log.step();
        int idleTurns = 0;
        for (int turn = 0; idleTurns < IDLE_TURNS; turn++) {
            if (turn == MAX_STEPS) {
                throw new StreamsException("the application is not idle after " + MAX_STEPS
                        + " turns: does it write to a topic that it reads?");
            }
            idleTurns = app.step() ? 0 : idleTurns + 1;
            worked |= idleTurns == 0;
            log.takeOutputs();
            if (idleTurns == IDLE_TURNS && app.waitsMs() > 0) {
                clock.pass(app.waitsMs());
                idleTurns = 0;
            }
        }
        app.takeFailure().ifPresent(failure -> {
            userCodeFailed =
                    failure instanceof TaskFailure && !(failure.getCause() instanceof TransactionFailedException);
            throw forUser(failure);
        });
        return worked;
    }

    private static RuntimeException forUser(RuntimeException failure) {
        Throwable shown = TaskFailure.forUser(failure);
        Throwables.throwIfInstanceOf(shown, Error.class);
        return (RuntimeException) shown;
    }

    @Override
    public void close() {
        faults.clear();
        faults.warnOfUnfired();
        try {
            closeTasks();
        } finally {
            stopAndCleanUp();
        }
    }

    /** Lets the tasks commit what their processors do in {@code close()}, as at a clean stop. */
    private void closeTasks() {
        if (app.isRunning()
                && !manualCommits
                && !running
                && app.tasks().stream().allMatch(Task::isRunning)) {
            Owner.waiving(acceptsAnyThread, () -> {
                app.tasks().forEach(Task::requestClose);
                return run();
            });
        }
    }

    private void stopAndCleanUp() {
        try {
            if (app.isRunning()) {
                app.stop();
            }
        } catch (RuntimeException e) {
            throw forUser(e);
        } finally {
            app.cleanUp();
        }
    }
}
